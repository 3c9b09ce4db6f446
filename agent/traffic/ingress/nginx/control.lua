-- The API on the control socket. Its main client is nginx-proxy.ts.
local cjson = require("cjson")
local access_log = require("access-log")
local breaker = require("breaker")
local certificates = require("certificates")
local counters = require("counters")
local in_flight = require("in-flight")
local path_counters = require("path-counters")
local read = require("read")
local reserved_paths = require("reserved-paths")
local sleep = require("sleep")
local state = require("state")
local worker = require("worker")

--- cjson would encode an empty list as an object.
local function encode_list(list)
  return #list == 0 and "[]" or cjson.encode(list)
end

local handlers = {}

handlers["GET /status"] = function()
  local listeners, stream = worker.listeners()
  local digest = state.current().digest
  return cjson.encode({ digest = digest, listeners = listeners, stream = stream, isReloading = worker.is_reloading() })
end

handlers["PUT /state"] = function()
  ngx.req.read_body()
  local is_loaded, problem = pcall(state.replace, ngx.req.get_body_data())
  if not is_loaded then
    ngx.log(ngx.ERR, "refused a state: ", problem)
    return ngx.exit(ngx.HTTP_BAD_REQUEST)
  end
  local routes = state.current().routes
  breaker.prune(routes)
  counters.prune(routes)
  return "{}"
end

handlers["PUT /routes"] = function()
  ngx.req.read_body()
  local is_loaded, routes = pcall(state.update, ngx.req.get_body_data())
  if not is_loaded then return ngx.exit(ngx.HTTP_CONFLICT) end
  breaker.prune(routes, true)
  return "{}"
end

--- Leaves out the routes if the client already has this `version` of them, so that polling an idle proxy is cheap.
handlers["GET /stats"] = function()
  local current = state.current()
  local skipped = certificates.skipped(current)
  for _, item in ipairs(current.skipped) do
    table.insert(skipped, item)
  end
  local version = ngx.md5(state.boot_id() .. current.digest .. counters.version())
  local routes = read.variable("arg_version") == version and {}
    or counters.report(current.routes, current.latency_buckets_ms, current.failure_reasons)
  return string.format(
    '{"bootId":"%s","version":"%s","routes":%s,"breakers":%s,"transitions":%s,"skipped":%s}',
    state.boot_id(),
    version,
    encode_list(routes),
    encode_list(breaker.list(current.routes)),
    encode_list(breaker.transitions()),
    encode_list(skipped)
  )
end

handlers["GET /in-flight"] = function()
  return cjson.encode(in_flight.report())
end

handlers["POST /access-log"] = function()
  return access_log.take(state.current().routes)
end

handlers["POST /paths"] = path_counters.take

handlers["POST /activity"] = sleep.activity

handlers["POST /wanted"] = function()
  return encode_list(sleep.take_wanted())
end

--- The health URL, for bin/shoal-floating. It also fails while another program has port 80 or 443.
handlers["GET /.well-known/shoal/health"] = function()
  local current, listening = state.current(), table.concat({ worker.listeners() })
  local lacks_port = current.serves_names and not (listening:find(":80 ", 1, true) and listening:find(":443 ", 1, true))
  if lacks_port or current.is_draining or ngx.shared.state:get("is_leaving") then return ngx.exit(503) end
  return "ok\n"
end

--- Called by bin/shoal-ingress. The response says whether a load balancer has checked this host lately.
handlers["POST /leave"] = function()
  return reserved_paths.leave() and "watched" or "unwatched"
end

local control = {}

function control.serve()
  local handler = handlers[ngx.req.get_method() .. " " .. read.variable("uri")]
  if not handler then return ngx.exit(404) end
  ngx.print(handler())
end

return control
