-- Counts the requests of the routes that have `sleep` (core/proxy-state.ts), and asks the agent to wake their apps. hold.lua holds them.
local cjson = require("cjson")
local in_flight = require("in-flight")
local read = require("read")
local state = require("state")

local shared = ngx.shared.sleep
local POLL_S, LISTEN_S, ASK_EVERY_S = 0.02, 5, 1
--- Longer than the longest idle time.
local SEEN_FOR_S = 8 * 86400

local sleep = {}

--- Tells the agent that a request waits for the route's apps, if they are not awake.
function sleep.ask_agent(route)
  local unit = route.sleep and route.sleep.isHeld and route.sleep.unit
  if not unit or not shared:add("asked " .. unit, true, ASK_EVERY_S) then return end
  shared:set("wanted " .. unit, true)
  shared:set("has_wanted", true)
end

--- Without an agent, nothing would end the wait for containers that are running.
function sleep.must_wait(route)
  return route.sleep and route.sleep.isHeld and (#route.backend.weighted == 0 or shared:get("is_listening"))
end

--- Counts a request that has passed its policies.
function sleep.begin(ctx, route)
  ctx.sleep_key = "sleep " .. route.sleep.unit
  in_flight.add(ctx.sleep_key, 1)
end

--- Runs when a request has ended, which for a WebSocket is when it closes.
function sleep.finish(ctx)
  shared:set(ctx.sleep_key, read.time(), SEEN_FOR_S)
  in_flight.add(ctx.sleep_key, -1)
end

--- Returns the UnitActivity of the unit in the request's body. Requests before the start of nginx are unknown.
function sleep.activity()
  ngx.req.read_body()
  local unit, is_held = ngx.req.get_body_data(), nil
  for _, route in pairs(state.current().routes) do
    if route.sleep and route.sleep.unit == unit then is_held = is_held ~= false and route.sleep.isHeld end
  end
  if is_held == nil then return "{}" end
  local key = "sleep " .. unit
  local is_active = (in_flight.report()[key] or 0) > 0
  local seen = shared:get(key) or tonumber(state.boot_id():match("^%d+")) / 1000
  return cjson.encode({ idleMs = is_active and 0 or math.max(0, math.floor((read.time() - seen) * 1000)), isHeld = is_held })
end

--- Waits a few seconds for held requests, and returns their units.
function sleep.take_wanted()
  local deadline, units = read.time() + LISTEN_S, {}
  repeat
    shared:set("is_listening", true, LISTEN_S)
    if shared:get("has_wanted") then break end
    ngx.sleep(POLL_S)
  until read.time() > deadline or ngx.worker.exiting()
  shared:delete("has_wanted")
  for _, key in ipairs(shared:get_keys(0)) do
    local unit = key:match("^wanted (.*)")
    if unit then
      shared:delete(key)
      table.insert(units, unit)
    end
  end
  return units
end

return sleep
