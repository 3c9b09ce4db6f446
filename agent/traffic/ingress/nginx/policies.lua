-- Finds the policies (ProxyPolicy in core/proxy-state.ts) that cover a request. enforce.lua applies them.
local addresses = require("addresses")
local client = require("client")
local paths = require("paths")

--- Some frameworks take the path from these headers, which would get around a policy for a path.
local PATH_HEADERS = { "x-original-url", "x-rewrite-url" }
--- The authentication app learns the request from these (subrequest.lua).
local AUTH_HEADERS = { "x-forwarded-method", "x-forwarded-uri", "x-original-method", "x-original-uri", "x-original-url" }
local NONE = {}

--- Clients send these for their own purposes, so they are replaced only in the requests that a policy covers.
local CLIENT_HEADERS = {}
for name in ([[accept accept-encoding accept-language authorization cache-control content-type cookie host origin range referer
  user-agent]]):gmatch("%S+") do
  CLIENT_HEADERS[name] = true
end

--- Lists headers that clients cannot send anywhere on a route, because its app may trust them.
local function reserve(route, names)
  for _, name in ipairs(names) do
    local canonical = client.canonical_name(name)
    route.own_headers[canonical] = not CLIENT_HEADERS[canonical]
  end
end

local policies = {}

--- Adds to a decoded route what would otherwise be computed for every request. Raises an error if a policy is not valid.
function policies.prepare(route)
  route.policies, route.own_headers = route.policies or NONE, {}
  for _, policy in ipairs(route.policies) do
    local limit, maintenance = policy.rateLimit, policy.maintenance
    policy.path = policy.path or ""
    policy.prefix = paths.canonical(policy.path) or ""
    policy.allow, policy.deny = addresses.ranges(policy.allow), addresses.ranges(policy.deny)
    if maintenance then maintenance.allow = addresses.ranges(maintenance.allow) end
    if limit then
      limit.key = route.id .. policy.path .. " "
      limit.interval_s, limit.burst = limit.periodMs / 1000 / limit.requests, limit.burst or limit.requests
    end
    for name, value in pairs(policy.requestHeaders or NONE) do
      if value ~= "" then reserve(route, { name }) end
    end
    if policy.forwardAuth then
      reserve(route, AUTH_HEADERS)
      reserve(route, policy.forwardAuth.copyHeaders)
    end
    policy.restrictions = {}
    for _, rule in ipairs({ "allow", "deny", "basicAuth", "forwardAuth", "teamOnly", "rateLimit", "maintenance" }) do
      policy.restrictions[rule] = policy[rule]
    end
    route.has_path_policies = route.has_path_policies or policy.path ~= ""
  end
  local is_partial = route.pathPrefix ~= "/" and not route.stripsPrefix
  if route.has_path_policies or is_partial then reserve(route, PATH_HEADERS) end
end

--- Returns the policies that cover a request. If apps could disagree about its path, the restrictions of all policies do.
--- `target` is what the client sent, and `app_target` what the app will get.
function policies.covering(route, target, app_target)
  if not route.has_path_policies then return route.policies end
  local path, covering = paths.canonical(target), {}
  local is_ambiguous = not path or (app_target and not paths.canonical(app_target))
  covering.is_ambiguous = is_ambiguous
  for _, policy in ipairs(route.policies) do
    if policy.path == "" or (not is_ambiguous and paths.covers(policy.prefix, path)) then
      table.insert(covering, policy)
    elseif is_ambiguous then
      table.insert(covering, policy.restrictions)
    end
  end
  return covering
end

--- Returns whether one of the policies has one of the rules.
function policies.has(covering, ...)
  for position = 1, #covering do
    for index = 1, select("#", ...) do
      if covering[position][select(index, ...)] then return true end
    end
  end
  return false
end

return policies
