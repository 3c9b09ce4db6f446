-- The paths that the proxy answers for every name, before any route or policy.
local policies = require("policies")
local read = require("read")
local reply = require("reply")
local router = require("router")
local subrequest = require("subrequest")
local team_sign_in = require("team-sign-in")

local shared = ngx.shared.state
local HEALTH_PATH = "/.well-known/shoal/health"
local ACME_PATH = "/.well-known/acme-challenge/"
local ACME_TIMEOUT_S = 3
local WATCHED_FOR_S, LEAVING_FOR_S = 60, 600

local function health(ctx)
  -- The mesh's name servers need another wait than a load balancer, and the agent sees to that.
  if read.variable("args") ~= "dns" then shared:safe_set("is_watched", true, WATCHED_FOR_S) end
  ngx.header["Cache-Control"] = "no-store"
  if shared:get("is_leaving") then return reply.send(503, "shutting down\n") end
  if ctx.state.is_draining then return reply.send(503, "draining\n") end
  return reply.send(200, "ok\n")
end

--- Returns the app's response to a challenge for a certificate of its own. A protected app is not asked.
local function own_authorization(ctx, route, token, backend)
  local path = ACME_PATH .. token
  if not route or route.is_skipped then return nil end
  if policies.has(policies.covering(route, path), "allow", "deny", "basicAuth", "forwardAuth", "teamOnly") then return nil end
  if route.stripsPrefix then path = "/" .. path:sub(#route.prefix + 2) end
  local response = subrequest.get(ctx, backend or route.backend, path, ACME_TIMEOUT_S, function(status) return status == 200 end)
  local body = response and response.status == 200 and response.body or ""
  return body:sub(1, #token + 1) == token .. "." and body:match("^[%w_-]+%.[%w_-]+%s*$")
end

--- A proxy may need its certificate to become ready. Until then, only its address leads to it.
local function ask_unready(ctx, route, token)
  local address = ctx.passthrough.address
  if not (address and route and ctx.is_named) or route.is_skipped or #route.backend.weighted > 0 then return end
  local backend = { weighted = { { address = address, port = route.backend.port, weight = 1 } } }
  local authorization = own_authorization(ctx, route, token, backend)
  if authorization then return reply.send(200, authorization) end
end

--- The app of the default route must not get a certificate for the console, or for a name that the mesh may give to another app.
local function may_answer(ctx)
  local host, domain = ctx.host, ctx.state.domain
  if ctx.is_named then return true end
  return not router.by_name(ctx.state.certificates, host) and not (domain and host:sub(-#domain - 1) == "." .. domain)
end

local reserved_paths = {}

--- Ends the request if its path is reserved. `route` is the one that would serve it, if any.
function reserved_paths.serve(ctx, path, route, serves_names)
  if path == HEALTH_PATH then return health(ctx) end
  if path == team_sign_in.CALLBACK_PATH then return team_sign_in.finish(ctx) end
  local token = path:sub(1, #ACME_PATH) == ACME_PATH and path:match("^[%w_-]+$", #ACME_PATH + 1)
  ctx.is_challenge = token
  if token and ctx.passthrough then return ask_unready(ctx, route, token) end
  if not (token and serves_names and ctx.state.acme_thumbprint) then return end
  -- Some apps answer every token, so they are not asked for those of the mesh's orders.
  local own = not ctx.state.acme_tokens[token] and may_answer(ctx) and own_authorization(ctx, route, token)
  -- Stateless HTTP-01 (RFC 8555, section 8.3): the response depends only on the token and the mesh's account key.
  return reply.send(200, own or token .. "." .. ctx.state.acme_thumbprint)
end

--- Makes the health URL fail. Returns whether it was requested in the last minute.
function reserved_paths.leave()
  shared:safe_set("is_leaving", true, LEAVING_FOR_S)
  return shared:get("is_watched") ~= nil
end

return reserved_paths
