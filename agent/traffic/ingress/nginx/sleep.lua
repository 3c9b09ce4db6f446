-- Counts the requests of the routes that have `sleep` (core/proxy-state.ts), and holds them while their apps are not running.
local cjson = require("cjson")
local semaphore = require("ngx.semaphore")
local in_flight = require("in-flight")
local read = require("read")
local reply = require("reply")
local state = require("state")

local shared = ngx.shared.sleep
--- WAKE_MS in agent/stacks/sleep/core/next-step.ts.
local HOLD_S, RETRY_AFTER_S = 60, 5
--- The held requests of one worker. A team gets `assured` places even if others have taken all.
local HELD_MAX = { all = 4096, team = 1024, assured = 16 }
--- A request checks its route less often the more are held before it. That limits the work.
local POLL_S, POLL_STEP_S = 0.02, 0.0005
--- All held requests at once would overflow the listen queue of a container. So only a few await their response at a time, and
--- the others follow at one per step if the responses are slow.
local TURNS, TURN_STEP_S = 8, 0.01
local LISTEN_S, ASK_EVERY_S = 5, 1
--- Longer than the longest idle time.
local SEEN_FOR_S = 8 * 86400

local held, held_by_team = 0, {}
local turns_by_unit = setmetatable({}, { __mode = "v" })

local function count_held(team, change)
  local count = (held_by_team[team] or 0) + change
  held, held_by_team[team] = held + change, count > 0 and count or nil
end

local function release(ctx)
  if ctx.held_team then count_held(ctx.held_team, -1) end
  ctx.held_team = nil
end

local function ask_agent(unit)
  if not shared:add("asked " .. unit, true, ASK_EVERY_S) then return end
  shared:set("wanted " .. unit, true)
  shared:set("has_wanted", true)
end

--- Without an agent, nothing would end the wait for containers that are running.
local function must_wait(route)
  return route.sleep and route.sleep.isHeld and (#route.backend.weighted == 0 or shared:get("is_listening"))
end

local function await_turn(ctx, unit, position)
  local turns = turns_by_unit[unit] or semaphore.new(TURNS)
  turns_by_unit[unit] = turns
  ctx.turns = turns:wait(position * TURN_STEP_S) and turns
end

local sleep = {}

--- Lets the next held request go on.
function sleep.end_turn(ctx)
  if ctx.turns then ctx.turns:post(1) end
  ctx.turns = nil
end

--- Responds with 503 for an app that may be ready soon.
function sleep.refuse(ctx, text)
  ngx.header["Retry-After"], ngx.header["Cache-Control"] = RETRY_AFTER_S, "no-store"
  return reply.unavailable(ctx, "no-replica", text)
end

--- Counts a request that has passed its policies, and returns the current route once the request need not wait. nginx reads no body
--- meanwhile, so the client keeps it.
function sleep.admit(ctx, route)
  local unit, team = route.sleep.unit, route.sleep.team
  ctx.sleep_key = "sleep " .. unit
  in_flight.add(ctx.sleep_key, 1)
  if not route.sleep.isHeld then return route end
  ask_agent(unit)
  local own = held_by_team[team] or 0
  if own >= HELD_MAX.team or (held >= HELD_MAX.all and own >= HELD_MAX.assured) then
    return sleep.refuse(ctx, "this app is waking up, and too many requests are waiting for it.")
  end
  ctx.held_team = team
  count_held(team, 1)
  local start = read.time()
  repeat
    local is_over = not must_wait(route) or read.time() - start >= HOLD_S
    if is_over then
      await_turn(ctx, unit, own)
    else
      ngx.sleep(POLL_S + own * POLL_STEP_S)
      ask_agent(unit)
    end
    route = state.current().routes[route.id]
    if not route or route.is_skipped then return sleep.refuse(ctx, "this route has changed.") end
  until is_over
  release(ctx)
  ctx.route, ctx.held_ms = route, (read.time() - start) * 1000
  return route
end

--- Runs when a request has ended, which for a WebSocket is when it closes.
function sleep.finish(ctx)
  release(ctx)
  sleep.end_turn(ctx)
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
