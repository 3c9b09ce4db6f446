-- Finds the route for a request. Pure.
local SLASH = string.byte("/")

local router = {}

local function add(lists, key, route)
  lists[key] = lists[key] or {}
  table.insert(lists[key], route)
end

--- Groups routes by name and by port, each list with the longest prefix first.
function router.index(routes)
  local sorted = {}
  for position, route in ipairs(routes) do
    route.position = position
    sorted[position] = route
  end
  table.sort(sorted, function(a, b)
    if #a.prefix ~= #b.prefix then return #a.prefix > #b.prefix end
    return a.position < b.position
  end)
  local index = { names = {}, ports = {}, defaults = {} }
  for _, route in ipairs(sorted) do
    if route.host then add(index.names, route.host, route) end
    if route.listen then add(index.ports, tostring(route.listen.port), route) end
    if route.isDefault then table.insert(index.defaults, route) end
  end
  return index
end

--- Puts a route in the place of another one with the same address.
function router.replace(index, old, new)
  new.position = old.position
  local port = old.listen and tostring(old.listen.port)
  for _, list in pairs({ index.defaults, index.names[old.host], index.ports[port] }) do
    for position, route in ipairs(list) do
      if route == old then list[position] = new end
    end
  end
end

--- Returns the name with `*` as its first label, or nil if it has only one.
function router.wildcard_of(name)
  local dot = name:find(".", 2, true)
  return dot and "*" .. name:sub(dot)
end

--- Looks up a name, and then its wildcard.
function router.by_name(entries, name)
  return entries[name] or entries[router.wildcard_of(name) or ""]
end

--- Checks whether a name has the form that stacks/core/preview-names.ts gives to previews.
function router.is_preview(name, domain)
  local label, rest = name:match("^([^.]+)%.(.+)$")
  if not domain or rest ~= domain then return false end
  return label:find("%-pr%-%d+$") ~= nil or label:find("%-pr%-%d+%-%x%x%x%x%x$") ~= nil
end

--- Returns the first of the routes whose prefix matches whole segments of the path.
function router.by_path(routes, path)
  for position = 1, routes and #routes or 0 do
    local prefix = routes[position].prefix
    local length = #prefix
    if path:sub(1, length) == prefix and (#path == length or path:byte(length + 1) == SLASH) then return routes[position] end
  end
end

return router
