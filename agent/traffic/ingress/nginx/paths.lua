-- Reads the path of a request's target in the ways that an app might. The app gets the target as the client sent it. Pure.
local DECODINGS_MAX = 3
--- The letters outside ASCII whose upper or lower case is in ASCII.
local FOLDED = { ["\196\176"] = "i", ["\196\177"] = "i", ["\197\191"] = "s", ["\226\132\170"] = "k" }

local paths = {}

local function decode(text)
  return (text:gsub("%%(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end))
end

--- Returns whether an app could find a request's target outside the prefix that its normalized path has matched. Apps disagree about
--- `..`, also when it is escaped or next to `\` or `;`, and some read the first segment of `//a/b` as a host name.
function paths.is_ambiguous(target)
  local is_plain = not target:find("^[^?]*[%%\\]") and not target:find("..", 1, true) and not target:find("^//")
  return not is_plain and paths.canonical(target) == nil
end

--- Returns the path in lowercase, fully decoded, and without what servers ignore: `;parameters`, empty segments, and dots and spaces
--- at the end of a segment. Returns nil if it is ambiguous.
function paths.canonical(target)
  local path = target:match("^[^?]*")
  for round = 0, DECODINGS_MAX do
    if not path:find("%%%x%x") then break end
    if round == DECODINGS_MAX then return nil end
    path = decode(path)
  end
  -- URL parsers drop tabs and line breaks.
  path = path:lower():gsub("[\t\r\n]", ""):gsub("\\", "/"):gsub("[\196\197\226][\128-\191]+", FOLDED)
  if path:find("^//") then return nil end
  local segments = { "" }
  for segment in path:gmatch("[^/]+") do
    local name = segment:match("^%s*([^;]*)")
    if name == ".." or name:find("^%.%.[%s#?%z]") then return nil end
    name = name:match("^.*[^.%s]")
    if name then table.insert(segments, name) end
  end
  return table.concat(segments, "/")
end

--- Returns whether a canonical prefix covers a canonical path. `/admin` covers `/admin/users` and `/admin.json`, but not `/administrator`.
function paths.covers(prefix, path)
  return path:sub(1, #prefix) == prefix and not path:find("^[%w_~@\128-\255-]", #prefix + 1)
end

--- Returns the target after its prefix, exactly as it was sent. Returns nil if its first segments do not spell the prefix.
function paths.after(target, prefix, ignores_case)
  local position = 1
  for expected in prefix:gmatch("[^/]+") do
    local segment, next_position = target:match("^/+([^/?]*)()", position)
    segment = segment and decode(segment)
    if (ignores_case and segment and segment:lower() or segment) ~= expected then return nil end
    position = next_position
  end
  return target:sub(position)
end

return paths
