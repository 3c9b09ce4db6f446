-- During a rolling update, a page and its assets can come from different versions. So a GET or HEAD that gets 404 is tried once on
-- another version. Such a request is served by a `_mixed` location, in which nginx takes a 404 as a reason for another attempt.
-- nginx discards that response. If the next attempt gets none, the location's error_page leads to the ordinary location, where the
-- first endpoint is asked again.
local attempts = require("attempts")
local balancer = require("balancer")
local read = require("read")

local METHODS = { GET = true, HEAD = true }

--- The ctx of each such request by its `$shoal_mixed`, because ngx.ctx is empty in the next location.
local contexts, count = setmetatable({}, { __mode = "v" }), 0

local other_version = {}

--- Returns whether a request belongs in a `_mixed` location. A WebSocket must not be left on a replica that is about to stop.
function other_version.applies(backend, headers)
  if not (backend.mixedVersions and METHODS[ngx.req.get_method()]) then return false end
  if rawget(headers, "upgrade") or rawget(headers, "transfer-encoding") then return false end
  local any = balancer.other_versions(backend, nil)[1]
  return any ~= nil and balancer.other_versions(backend, any.version)[1] ~= nil
end

--- Runs when a request enters a named location. It returns true if the request has been routed before, and now goes on.
function other_version.enter(ctx)
  local mark = read.variable("shoal_mixed")
  if mark == "" then return false end
  local earlier = contexts[mark]
  if earlier then
    ngx.ctx = earlier
    attempts.resume(earlier)
    return true
  end
  count = count + 1
  mark = tostring(count)
  ngx.var.shoal_mixed, contexts[mark], ctx.is_mixed = mark, ctx, true
  return false
end

return other_version
