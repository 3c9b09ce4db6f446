-- Asks a backend about a request, with a GET in HTTP/1.0, whose response needs no decoding. nginx's auth_request discards all of a
-- response but three statuses, although authentication apps answer with redirects, cookies and pages. ngx.location.capture does not
-- work for HTTP/2 requests.
local balancer = require("balancer")
local client = require("client")
local in_flight = require("in-flight")
local read = require("read")

local RESPONSE_BYTES_MAX, MAX_ATTEMPTS, CONNECT_TIMEOUT_MS = 64 * 1024, 3, 2000
--- The client's headers that describe its own connection or body, or that would change the form of the response.
local OMITTED = {}
for name in ([[accept-encoding connection content-length expect if-modified-since if-none-match keep-alive range te
  transfer-encoding upgrade]]):gmatch("%S+") do
  OMITTED[name] = true
end

--- Returns the host that the backend decides on. A client must not choose it, as it can on a default route or a route's own port.
local function authority_of(ctx)
  -- An ACME challenge is asked for before the request has a route, and is for the name that was sent.
  if ctx.is_named or not ctx.route then return ctx.host end
  local name = ctx.route.host
  if name and not name:find("^%*") then return name end
  local address = read.variable("proxy_protocol_server_addr") or read.variable("server_addr")
  local port = ctx.state.listeners[read.variable("server_port")] and "" or ":" .. read.variable("server_port")
  return (address:find(":", 1, true) and "[" .. address .. "]" or address) .. port
end

--- The added headers are those that authentication apps know from Traefik and ingress-nginx.
local function format_request(ctx, target)
  local method, uri, authority = ngx.req.get_method(), read.variable("request_uri"), authority_of(ctx)
  local headers = ngx.req.get_headers(0)
  headers["host"], headers["x-forwarded-host"], headers["x-forwarded-proto"] = authority, authority, ctx.scheme
  headers["x-forwarded-for"], headers["x-real-ip"], headers["x-request-id"] = ctx.client, ctx.client, ctx.request_id
  headers["x-forwarded-method"], headers["x-original-method"] = method, method
  headers["x-forwarded-uri"], headers["x-original-uri"] = uri, uri
  headers["x-original-url"] = ctx.scheme .. "://" .. authority .. uri
  local lines = { "GET " .. target .. " HTTP/1.0" }
  for name in pairs(headers) do
    local value = client.header(headers, name, name == "cookie" and "; " or nil)
    if not OMITTED[name] then table.insert(lines, name .. ": " .. value) end
  end
  return table.concat(lines, "\r\n") .. "\r\n\r\n"
end

local function parse_head(head)
  local status, headers = tonumber(head:match("^HTTP/1%.%d (%d%d%d)")), {}
  for name, value in head:gmatch("\n([%w_.-]+):[ \t]*([^\r\n]*)") do
    name = name:lower()
    headers[name] = headers[name] or {}
    table.insert(headers[name], value)
  end
  return status and { status = status, headers = headers }
end

local function receive(socket, deadline, needs_body)
  local text, response, body_start, length = ""
  while not (length and #text + 1 - body_start >= length) do
    local remaining_ms = math.floor((deadline - read.time()) * 1000)
    if #text > RESPONSE_BYTES_MAX or remaining_ms <= 0 then return nil end
    socket:settimeout(remaining_ms)
    local part, problem = socket:receiveany(RESPONSE_BYTES_MAX)
    if not part and problem == "closed" and response and not length then break end
    if not part then return nil end
    text = text .. part
    local head_end = not response and text:find("\r\n\r\n", math.max(1, #text - #part - 2), true)
    if head_end then
      response, body_start = parse_head(text:sub(1, head_end)), head_end + 4
      if not response then return nil end
      local announced = response.headers["content-length"]
      length = (response.status == 204 or not needs_body(response.status)) and 0 or announced and tonumber(announced[1]:match("^%d+") or "")
    end
  end
  response.body = text:sub(body_start, length and body_start + length - 1)
  return response
end

local function exchange(endpoint, request, deadline, needs_body)
  local socket = ngx.socket.tcp()
  socket:settimeout(CONNECT_TIMEOUT_MS)
  local response = socket:connect(endpoint.address, endpoint.port) and socket:send(request) and receive(socket, deadline, needs_body)
  socket:close()
  return response
end

local subrequest = {}

--- Returns the `status`, `body` and `headers` (a list for each lowercase name) of the response, or nil if there was no complete one.
--- The body is read only if `needs_body(status)`.
function subrequest.get(ctx, backend, target, timeout_s, needs_body)
  local request, deadline, tried = format_request(ctx, target), read.time() + timeout_s, {}
  for _ = 1, MAX_ATTEMPTS do
    local endpoint = read.time() < deadline and balancer.choose_any(backend, tried)
    if not endpoint then return nil end
    tried[endpoint.address], ctx.asked_address = true, endpoint.address
    in_flight.add(endpoint.address, 1)
    local response = exchange(endpoint, request, deadline, needs_body)
    subrequest.finish(ctx)
    if response then return response end
  end
end

--- Also runs in the log phase, because `get` never continues if its request is aborted.
function subrequest.finish(ctx)
  if ctx.asked_address then in_flight.add(ctx.asked_address, -1) end
  ctx.asked_address = nil
end

return subrequest
