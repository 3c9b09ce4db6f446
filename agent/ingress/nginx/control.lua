-- The API on the control socket. Its client is nginx-proxy.ts.
local cjson = require("cjson")
local breaker = require("breaker")
local counters = require("counters")
local in_flight = require("in-flight")
local state = require("state")
local worker = require("worker")

--- cjson would encode an empty list as an object.
local function encode_list(list)
  return #list == 0 and "[]" or cjson.encode(list)
end

local handlers = {}

handlers["GET /status"] = function()
  return cjson.encode({ digest = state.current().digest, listeners = worker.listeners() })
end

handlers["PUT /state"] = function()
  ngx.req.read_body()
  state.replace(ngx.req.get_body_data())
  local routes = state.current().routes
  breaker.prune(routes)
  counters.prune(routes)
  return "{}"
end

handlers["GET /stats"] = function()
  local current = state.current()
  return string.format(
    '{"bootId":"%s","routes":%s,"breakers":%s,"transitions":%s}',
    state.boot_id(),
    encode_list(counters.report(current.routes, current.latency_buckets_ms)),
    encode_list(breaker.report(current.routes)),
    encode_list(breaker.transitions())
  )
end

handlers["GET /in-flight"] = function()
  return cjson.encode(in_flight.report())
end

local control = {}

function control.serve()
  local handler = handlers[ngx.req.get_method() .. " " .. ngx.var.uri]
  if not handler then return ngx.exit(404) end
  ngx.print(handler())
end

return control
