-- The request counters of each route. A key is the counter's name, or the number of a latency bucket, followed by the route's id.
local shared = ngx.shared.counters

local counters = {}

--- The key that counts the changes of all other keys.
local VERSION = "version"

local function add(name, route, amount)
  local keys = route.counter_keys
  if not keys[name] then keys[name] = name .. " " .. route.id end
  shared:incr(keys[name], amount, 0)
end

--- Counts a request. `failure` is a FailureReason, or nil.
function counters.record(route, buckets_ms, failure, latency_ms, is_fallback)
  local bucket = 1
  while bucket <= #buckets_ms and latency_ms > buckets_ms[bucket] do
    bucket = bucket + 1
  end
  add(bucket, route, 1)
  if latency_ms > 0 then add("latency", route, latency_ms) end
  if failure then
    add("errors", route, 1)
    add(failure, route, 1)
  end
  if is_fallback then add("fallbacks", route, 1) end
  shared:incr(VERSION, 1, 0)
end

--- Marks a counted request as one whose client gave up waiting.
function counters.abandon(route)
  add("abandoned", route, 1)
end

--- Forgets the counters of routes that no longer exist.
function counters.prune(routes)
  for _, key in ipairs(shared:get_keys(0)) do
    if key ~= VERSION and not routes[key:match(" (.*)")] then shared:delete(key) end
  end
  shared:incr(VERSION, 1, 0)
end

function counters.version()
  return shared:get(VERSION) or 0
end

function counters.report(routes, buckets_ms, failure_reasons)
  local report = {}
  for id, route in pairs(routes) do
    local function read(name) return shared:get(name .. " " .. id) or 0 end
    local requests, buckets = 0, {}
    for bucket = 1, #buckets_ms + 1 do
      buckets[bucket] = read(bucket)
      requests = requests + buckets[bucket]
    end
    local failures = {}
    for _, reason in ipairs(read("errors") > 0 and failure_reasons or {}) do
      failures[reason] = shared:get(reason .. " " .. id)
    end
    report[route.position] = {
      id = id,
      requests = requests,
      errors = read("errors"),
      failures = failures,
      abandoned = shared:get("abandoned " .. id),
      fallbacks = read("fallbacks"),
      latencySumMs = read("latency"),
      latencyBuckets = buckets,
    }
  end
  return report
end

return counters
