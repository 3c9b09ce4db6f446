-- Works out who sent a request, and removes what a client must not set. nginx's realip module is not used, because it takes one
-- source for each listener, and a request can come through both the PROXY protocol and X-Forwarded-For.
local addresses = require("addresses")
local memoize = require("memoize")
local read = require("read")

local OWN_COOKIE = "__Host-shoal-"

local function set_of(...)
  local set = {}
  for _, name in ipairs({ ... }) do
    set[name] = true
  end
  return set
end

--- Only the proxy may send these. `Proxy` would become HTTP_PROXY in a CGI program (CVE-2016-5385).
local REMOVED = set_of("forwarded", "proxy", "x-forwarded-port", "x-forwarded-prefix", "x-shoal-user")
--- nginx.conf replaces these, but only in this spelling.
local REPLACED = set_of(
  "content-length",
  "transfer-encoding",
  "x-forwarded-for",
  "x-forwarded-host",
  "x-forwarded-proto",
  "x-real-ip",
  "x-request-id"
)

local client = {}

--- Returns a request header as one string. `headers` has lowercase names, and a list for a repeated header.
function client.header(headers, name, separator)
  local value = rawget(headers, name)
  return type(value) == "table" and table.concat(value, separator or ", ") or value
end

--- Returns the name that a CGI, WSGI or PHP app cannot tell from this one.
function client.canonical_name(name)
  return (name:lower():gsub("%W", "-"))
end

--- Returns false if the name is not a token (RFC 9110, section 5.1).
local canonical_name_of = memoize(function(name)
  return not name:find("[^%w!#$%%&'*+.^_`|~-]") and client.canonical_name(name)
end)

local function remove_own_cookies(cookies)
  local others = {}
  for cookie in cookies:gmatch("[^;%s][^;]*") do
    if cookie:sub(1, #OWN_COOKIE) ~= OWN_COOKIE then table.insert(others, cookie) end
  end
  ngx.req.set_header("Cookie", #others > 0 and table.concat(others, "; ") or nil)
end

--- Removes the proxy's cookies, and every spelling of the headers that the proxy or the route sets. They stay in `headers`.
--- Returns false if a header's name is malformed.
function client.clean(headers, route_headers)
  for name in pairs(headers) do
    local canonical = canonical_name_of(name)
    if not canonical then return false end
    if REMOVED[canonical] or route_headers[canonical] or (canonical ~= name and REPLACED[canonical]) then
      ngx.req.clear_header(name)
    end
  end
  local cookies = client.header(headers, "cookie", "; ")
  if cookies and cookies:find(OWN_COOKIE, 1, true) then remove_own_cookies(cookies) end
  return true
end

--- Returns the last address that is not a trusted proxy's. Those before it were written by the client.
local function last_untrusted(forwarded_for, trusted, peer)
  local entries = {}
  for entry in forwarded_for:gmatch("[^,%s]+") do
    table.insert(entries, entry)
  end
  for position = #entries, 1, -1 do
    local entry = entries[position]
    local address = entry:match("^%[(.*)%]") or entry:match("^([%d.]+):%d+$") or entry
    if not addresses.is_valid(address) then return "unknown" end
    peer = address
    if not addresses.contains(trusted, peer) then break end
  end
  return peer
end

--- Returns the scheme that X-Forwarded-Proto names, even if the peer is not trusted.
function client.reported_scheme(headers)
  local value = client.header(headers, "x-forwarded-proto")
  return value and ({ http = "http", https = "https", ws = "http", wss = "https" })[value:lower():match("^%a*")]
end

local function random_id()
  local random = math.random
  return (string.format("%08x%08x%08x%08x", random(0, 0xffffffff), random(0, 0xffffffff), random(0, 0xffffffff), random(0, 0xffffffff)))
end

--- Sets `client`, `scheme` and `request_id` in ctx and for the app. Returns false if the peer may not use the listener.
function client.identify(ctx, listener, trusted)
  local peer = read.variable("remote_addr")
  local address, scheme, request_id = peer, listener.scheme, nil
  if listener.has_proxy_protocol then
    if not (listener.is_local or (trusted and addresses.contains(trusted, peer))) then return false end
    -- A load balancer's own health checks carry no address.
    address = read.variable("proxy_protocol_addr") or peer
  end
  if trusted and addresses.contains(trusted, address) then
    local headers = ctx.headers
    address = last_untrusted(client.header(headers, "x-forwarded-for") or "", trusted, address)
    scheme = client.reported_scheme(headers) or scheme
    request_id = (client.header(headers, "x-request-id") or ""):match("^[%w._=-]+$")
    if request_id and #request_id > 128 then request_id = nil end
    ngx.var.shoal_scheme = scheme
  end
  if address ~= peer then ngx.var.shoal_client = address end
  ctx.client, ctx.scheme, ctx.request_id = address, scheme, request_id or random_id()
  ngx.var.shoal_request_id = ctx.request_id
  return true
end

--- Sets `authority` in ctx. The app gets the client's Host header, unless that names another host than the one that chose the route.
function client.check_host(ctx)
  local host, sent = ctx.host, client.header(ctx.headers, "host") or ""
  ctx.authority = sent
  if sent == host then return end
  local rest = sent:sub(#host + 1)
  if sent:sub(1, #host):lower() == host and (rest:find("^%.?$") or rest:find("^%.?:%d*$")) then return end
  ctx.authority = host
  ngx.var.shoal_authority = host
end

return client
