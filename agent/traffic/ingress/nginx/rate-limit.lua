-- Rate limits that all workers share, with the generic cell rate algorithm (ITU-T I.371). A key holds the time at which its client's
-- allowance will be full again. When the dictionary is full, the clients that were seen least recently are forgotten.
local read = require("read")

local shared = ngx.shared.rate_limits

local rate_limit = {}

--- Returns how many seconds the client must wait for its next request, or nil. `limit` has `interval_s` and `burst`.
function rate_limit.wait(key, limit)
  local wait_s = (shared:get(key) or 0) - read.time() - (limit.burst - 1) * limit.interval_s
  -- The margin absorbs rounding errors, which are large in a number as big as the current time.
  return wait_s > 1e-4 and wait_s or nil
end

--- Returns whether any of the client's allowance is used.
function rate_limit.is_used(key)
  return (shared:get(key) or 0) > read.time()
end

--- Counts a request.
function rate_limit.charge(key, limit)
  local now = read.time()
  local full_at = shared:incr(key, limit.interval_s, now)
  if full_at and full_at < now + limit.interval_s then shared:set(key, now + limit.interval_s) end
end

return rate_limit
