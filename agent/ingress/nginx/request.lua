-- The phases of a proxied request, in order: route, connect (once for each attempt), respond and finish.
-- ngx.ctx holds its `route` and `backend`, and the `endpoint` of the current attempt.
local upstream = require("ngx.balancer")
local balancer = require("balancer")
local body_limit = require("body-limit")
local breaker = require("breaker")
local counters = require("counters")
local in_flight = require("in-flight")
local router = require("router")
local state = require("state")

local var = ngx.var
local ACME_PATH = "/.well-known/acme-challenge/"
local MAX_ATTEMPTS = 3
local NGX_BUSY = -3 -- "no live upstreams": the client gets 502

local request = {}

local function send(status, body, content_type)
  ngx.status = status
  ngx.header["Content-Type"] = content_type or "text/plain; charset=utf-8"
  ngx.header["Content-Length"] = #body
  ngx.print(body)
  return ngx.exit(ngx.HTTP_OK)
end

--- Returns the named location that must serve this request, if `location /` cannot.
local function special_location(route, length)
  local is_http2 = ngx.req.http_version() == 2
  if is_http2 and ((var.content_type or "") .. ";"):find("^application/grpc[+;]") then return "@grpc" end
  local is_length_unknown = not length and (is_http2 or var.http_transfer_encoding)
  return is_length_unknown and route.maxBodyBytes > 0 and body_limit.location(route.maxBodyBytes)
end

local function begin_attempt(ctx, backend, tried)
  local endpoint, is_probe = balancer.choose(ctx.route, backend, tried)
  if not endpoint then return false end
  ctx.backend, ctx.endpoint, ctx.is_probe, ctx.breaker = backend, endpoint, is_probe, endpoint.breaker
  in_flight.add(endpoint.address, 1)
  return true
end

--- Reports the outcome of the attempt to its breaker, once.
local function report(ctx, outcome)
  if ctx.breaker then outcome(ctx.breaker, ctx.is_probe) end
  ctx.breaker = nil
end

local function end_attempt(ctx)
  if ctx.endpoint then in_flight.add(ctx.endpoint.address, -1) end
  ctx.endpoint = nil
end

local function forward(ctx, route, path, length)
  if length and route.maxBodyBytes > 0 and tonumber(length) > route.maxBodyBytes then return ngx.exit(413) end
  if route.stripsPrefix and route.prefix ~= "" then
    -- nginx escapes the path again, so it may contain any byte.
    ngx.req.set_uri(path == route.prefix and "/" or path:sub(#route.prefix + 1), false, true)
  elseif route.prefix ~= "" and router.is_ambiguous(var.request_uri) then
    return send(400, "400 Bad Request: the path must not contain '..' or start with '//'.\n")
  end
  if begin_attempt(ctx, route.backend) then return end
  local fallback = route.fallback
  ctx.is_fallback = fallback ~= nil
  if fallback and fallback.response then
    return send(fallback.response.status, fallback.response.body, fallback.response.contentType)
  end
  if fallback and begin_attempt(ctx, fallback.backend) then return end
  return send(503, "503 Service Unavailable: this app has no healthy replica.\n")
end

function request.route()
  local current = state.current()
  local port, path = var.server_port, var.uri
  local routes, is_named
  if port == "80" or port == "443" then
    -- Stateless HTTP-01 (RFC 8555, section 8.3): the response depends only on the token and the mesh's account key.
    local is_challenge = current.acme_thumbprint and path:sub(1, #ACME_PATH) == ACME_PATH
    local token = is_challenge and path:match("^[%w_-]+$", #ACME_PATH + 1)
    if token then return send(200, token .. "." .. current.acme_thumbprint) end
    routes = router.by_name(current.index.names, var.host)
    is_named = routes ~= nil
    routes = routes or current.index.defaults
  else
    routes = current.index.ports[port]
  end
  local route = router.by_path(routes, path)
  if not route then return send(404, "404 Not Found: no route matches this name and path.\n") end

  local length = var.http_content_length
  local location = special_location(route, length)
  -- A named location starts with an empty ngx.ctx and calls this function again.
  if location and not ngx.req.is_internal() then return ngx.exec(location) end

  local ctx = ngx.ctx
  ctx.route, ctx.state = route, current
  if route.redirectsToHttps and is_named and port == "80" then
    return ngx.redirect("https://" .. var.host .. var.request_uri, 308)
  end
  return forward(ctx, route, path, length)
end

--- Replaces the endpoint that has just failed. It uses the latest state, so a retry never goes to a withdrawn endpoint.
local function retry(ctx)
  ctx.tried = ctx.tried or {}
  ctx.tried[ctx.endpoint.address] = true
  report(ctx, breaker.fail)
  end_attempt(ctx)
  ctx.route = state.current().routes[ctx.route.id] or ctx.route
  local backend = ctx.route.backends[ctx.is_fallback and 2 or 1]
  -- nginx adds an attempt when a pooled connection turns out to be closed. The same endpoint may serve that one.
  return backend and (begin_attempt(ctx, backend, ctx.tried) or begin_attempt(ctx, backend))
end

function request.connect()
  local ctx = ngx.ctx
  ctx.attempts = (ctx.attempts or 0) + 1
  if ctx.attempts > 1 and not retry(ctx) then return ngx.exit(NGX_BUSY) end
  local route = ctx.route
  if ctx.attempts < math.min(MAX_ATTEMPTS, #ctx.backend.endpoints) then upstream.set_more_tries(1) end
  upstream.set_timeouts(route.connectTimeoutMs / 1000, route.timeoutMs / 1000, route.timeoutMs / 1000)
  assert(upstream.set_current_peer(ctx.endpoint.address, ctx.endpoint.port))
end

--- Counts the request, once. Its latency is the time until the response headers, so streams do not distort it.
local function count(ctx, status)
  if not ctx.route or ctx.is_counted then return end
  ctx.is_counted = true
  local latency_ms = math.floor((ngx.now() - ngx.req.start_time()) * 1000 + 0.5)
  counters.record(ctx.route, ctx.state.latency_buckets_ms, status, latency_ms, ctx.is_fallback)
end

function request.respond()
  local ctx, status = ngx.ctx, ngx.status
  count(ctx, status)
  if not ctx.endpoint then return end
  if status >= 500 then return report(ctx, breaker.fail) end
  -- nginx itself responds with 4xx when the client's body is malformed or too large. That says nothing about the endpoint.
  if status >= 400 and not (var.upstream_header_time or ""):find("%d$") then return end
  report(ctx, breaker.succeed)
  balancer.stick(ctx.route, ctx.endpoint)
  if status == 101 then end_attempt(ctx) end -- a WebSocket must not delay the stop of its container
end

function request.finish()
  local ctx = ngx.ctx
  report(ctx, breaker.abandon)
  end_attempt(ctx)
  count(ctx, ngx.status)
end

return request
