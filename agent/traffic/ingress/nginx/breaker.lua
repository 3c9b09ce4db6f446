-- A circuit breaker for each route and endpoint, shared by all workers. It has up to four keys:
--   failures     the number of consecutive failures while it is closed
--   window       the requests of the last few seconds, plus ERROR for each that failed
--   open_until   exists unless it is closed; from this time on, one request may probe the endpoint
--   probe        exists while that request is in flight (half-open)
local cjson = require("cjson")
local read = require("read")

local shared, transitions = ngx.shared.breakers, ngx.shared.transitions
local KEPT_TRANSITIONS = 256
local WINDOW_S, WINDOW_REQUESTS_MIN, ERROR = 10, 20, 2 ^ 26

local breaker = {}

--- Returns nil if the route has no breakers. `admit` and `is_available` accept that.
function breaker.new(route, address, port)
  if route.breaker.failures == 0 then return nil end
  local id = address .. ":" .. port .. " " .. route.id
  return {
    id = id,
    route = route,
    address = address,
    failures = "failures " .. id,
    window = "window " .. id,
    open_until = "open_until " .. id,
    probe = "probe " .. id,
  }
end

local function record(self, state)
  local sequence = transitions:incr("last", 1, 0)
  local entry = { sequence = sequence, routeId = self.route.id, address = self.address, state = state }
  transitions:set(sequence % KEPT_TRANSITIONS, cjson.encode(entry))
end

local function end_of_pause(self)
  return read.time() + self.route.breaker.openMs / 1000
end

--- Returns whether `admit` is likely to succeed, without starting a probe.
function breaker.is_available(self)
  local open_until = self and shared:get(self.open_until)
  return not open_until or (open_until <= read.time() and not shared:get(self.probe))
end

--- Returns whether a request may go to the endpoint, and whether it is the probe. A probe must end in one of the calls below.
function breaker.admit(self)
  local open_until = self and shared:get(self.open_until)
  if not open_until then return true, false end
  if open_until > read.time() then return false end
  -- The key expires in case the worker dies during the probe.
  if not shared:add(self.probe, true, (self.route.connectTimeoutMs + self.route.timeoutMs) / 1000 + 1) then return false end
  if shared:get(self.open_until) ~= open_until then -- another worker has just finished a probe
    shared:delete(self.probe)
    return false
  end
  record(self, "half-open")
  return true, true
end

local function is_failure(settings, status, reason, latency_ms)
  if reason == "refused" or reason == "connect-timeout" then return true end
  if settings.countsTimeouts and (reason == "timeout" or reason == "closed") then return true end
  if settings.slowMs and (latency_ms > settings.slowMs or reason == "timeout") then return true end
  for position = 1, status >= 400 and settings.statuses and #settings.statuses or 0 do
    local pattern = settings.statuses[position]
    if pattern == tostring(status) or pattern == math.floor(status / 100) .. "xx" then return true end
  end
  return false
end

local function is_rate_exceeded(self, percent, is_error)
  local counts = shared:incr(self.window, is_error and ERROR + 1 or 1, 0, WINDOW_S) or 0
  local requests = counts % ERROR
  return is_error and requests >= WINDOW_REQUESTS_MIN and math.floor(counts / ERROR) * 100 >= percent * requests
end

--- Counts the outcome of a request. `reason` is a FailureReason, or nil.
function breaker.report(self, is_probe, status, reason, latency_ms)
  local settings = self.route.breaker
  local has_failed = is_failure(settings, status, reason, latency_ms)
  local is_error = has_failed or (settings.errorPercent ~= nil and status >= 500)
  if not has_failed and shared:get(self.failures) then shared:delete(self.failures) end
  if is_probe then
    shared:set(self.open_until, is_error and end_of_pause(self) or nil)
    shared:delete(self.window)
    record(self, is_error and "open" or "closed")
    shared:delete(self.probe)
    return
  end
  local is_tripped = settings.errorPercent and is_rate_exceeded(self, settings.errorPercent, is_error)
  if has_failed and (shared:incr(self.failures, 1, 0) or 0) >= settings.failures then is_tripped = true end
  if is_tripped and shared:add(self.open_until, end_of_pause(self)) then record(self, "open") end
end

--- Ends a request that says nothing about the endpoint, because its client gave up. The next request may probe at once.
function breaker.abandon(self, is_probe)
  if not is_probe then return end
  record(self, "open")
  shared:delete(self.probe)
end

local function all_of(routes)
  local all = {}
  for _, route in pairs(routes) do
    for _, backend in ipairs(route.backends) do
      for _, endpoint in ipairs(backend.endpoints) do
        if endpoint.breaker then all[endpoint.breaker.id] = endpoint.breaker end
      end
    end
  end
  return all
end

--- Forgets the breakers of endpoints that the routes no longer have. With `is_partial`, those of other routes are kept.
function breaker.prune(routes, is_partial)
  local all = all_of(routes)
  for _, key in ipairs(shared:get_keys(0)) do
    local is_covered = not is_partial or routes[key:match("%S+$")]
    if is_covered and not all[key:match(" (.*)")] then shared:delete(key) end
  end
end

--- Lists the breakers that are not closed.
function breaker.list(routes)
  local report, affected = {}, {}
  for _, key in ipairs(shared:get_keys(0)) do
    local id = key:match("^open_until %S+ (.*)")
    if id then affected[id] = routes[id] end
  end
  for _, self in pairs(all_of(affected)) do
    if shared:get(self.open_until) then
      local state = shared:get(self.probe) and "half-open" or "open"
      table.insert(report, { routeId = self.route.id, address = self.address, state = state })
    end
  end
  return report
end

--- Lists the latest state changes, oldest first.
function breaker.transitions()
  local report, last = {}, transitions:get("last") or 0
  for sequence = math.max(1, last - KEPT_TRANSITIONS + 1), last do
    local entry = cjson.decode(transitions:get(sequence % KEPT_TRANSITIONS) or '{"sequence":0}')
    if entry.sequence < sequence then break end -- another worker is about to write it
    if entry.sequence == sequence then table.insert(report, entry) end
  end
  return report
end

return breaker
