-- Holds the ProxyState (core/proxy-state.ts). Its JSON text is in shared memory beside a version number. Each worker compares that
-- number on every request and rebuilds its lookup tables when it has changed, so a new state applies to all workers at once.
local cjson = require("cjson")
local balancer = require("balancer")
local router = require("router")

local shared = ngx.shared.state

local function compile(text)
  local decoded = cjson.decode(text)
  local routes = {}
  for _, route in ipairs(decoded.routes) do
    balancer.prepare(route)
    routes[route.id] = route
  end
  local certificates = {}
  for _, certificate in ipairs(decoded.certificates) do
    for _, name in ipairs(certificate.names) do
      certificates[name] = certificates[name] or certificate
    end
  end
  return {
    digest = decoded.digest,
    latency_buckets_ms = decoded.latencyBucketsMs,
    acme_thumbprint = decoded.acmeThumbprint,
    routes = routes,
    index = router.index(decoded.routes),
    certificates = certificates,
  }
end

local current, current_version = compile('{"digest":"","routes":[],"certificates":[]}'), 0

local state = {}

function state.current()
  local version = shared:get("version")
  if version ~= current_version then
    local text = shared:get("text")
    if text then current = compile(text) end
    current_version = version
  end
  return current
end

--- Replaces the state of all workers. Raises an error, and changes nothing, if the text is not a state.
function state.replace(text)
  compile(text)
  assert(shared:safe_set("text", text))
  shared:incr("version", 1)
end

--- Loads the state that the agent saved last. It does nothing at a reload, which keeps the shared memory.
function state.restore()
  if not shared:safe_add("version", 0) then return end
  shared:safe_set("boot_id", string.format("%.0f-%d", ngx.now() * 1000, ngx.worker.pid()))
  local file = io.open(ngx.config.prefix() .. "state.json")
  if not file then return end
  local is_loaded, problem = pcall(state.replace, file:read("*a"))
  file:close()
  if not is_loaded then ngx.log(ngx.ERR, "starting without routes, because state.json is not valid: ", problem) end
end

--- Identifies this start of nginx, and with it the life of all counters.
function state.boot_id()
  return shared:get("boot_id")
end

return state
