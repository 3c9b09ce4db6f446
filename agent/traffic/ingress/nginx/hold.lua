-- Holds the requests of a route whose app is about to have an endpoint: it has a `gap`, or it sleeps (core/proxy-state.ts).
local semaphore = require("ngx.semaphore")
local read = require("read")
local reply = require("reply")
local sleep = require("sleep")
local state = require("state")

--- HOLD_MS in protocol/limits.ts.
local HOLD_S, RETRY_AFTER_S = 60, 5
--- The held requests of one worker. A team gets `assured` places even if others have taken all.
local HELD_MAX = { all = 4096, team = 1024, assured = 16 }
--- A request checks its route less often the more are held before it. That limits the work.
local POLL_S, POLL_STEP_S = 0.02, 0.0005
--- All held requests at once would overflow the listen queue of a container. So only a few await their response at a time, and
--- the others follow at one per step if the responses are slow.
local TURNS, TURN_STEP_S = 8, 0.01

local held, held_by_team = 0, {}
local turns_by_key = setmetatable({}, { __mode = "v" })

local function count_held(team, change)
  local count = (held_by_team[team] or 0) + change
  held, held_by_team[team] = held + change, count > 0 and count or nil
end

local function release(ctx)
  if ctx.held_team then count_held(ctx.held_team, -1) end
  ctx.held_team = nil
end

local function await_turn(ctx, key, position)
  local turns = turns_by_key[key] or semaphore.new(TURNS)
  turns_by_key[key] = turns
  ctx.turns = turns:wait(position * TURN_STEP_S) and turns
end

local hold = {}

--- Lets the next held request go on.
function hold.end_turn(ctx)
  if ctx.turns then ctx.turns:post(1) end
  ctx.turns = nil
end

--- Responds with 503 for an app that may be ready soon.
function hold.refuse(ctx, text)
  ngx.header["Retry-After"], ngx.header["Cache-Control"] = RETRY_AFTER_S, "no-store"
  return reply.unavailable(ctx, "no-replica", text)
end

--- Returns the route as it is now, for a request that has waited for something. Its earlier endpoints may have stopped.
function hold.current_route(ctx)
  local route = state.current().routes[ctx.route.id]
  if not route or route.is_skipped then return hold.refuse(ctx, "this route has changed.") end
  ctx.route = route
  return route
end

--- Returns the current route once the request need not wait. nginx reads no body meanwhile, so the client keeps it.
function hold.wait(ctx, route)
  local team, key = (route.gap or route.sleep).team, ctx.sleep_key or route.id
  sleep.ask_agent(route)
  local own = held_by_team[team] or 0
  if own >= HELD_MAX.team or (held >= HELD_MAX.all and own >= HELD_MAX.assured) then
    return hold.refuse(ctx, "this app is starting, and too many requests are waiting for it.")
  end
  ctx.held_team = team
  count_held(team, 1)
  local start = read.time()
  repeat
    local is_over = not (route.gap or sleep.must_wait(route)) or read.time() - start >= HOLD_S
    if is_over then
      await_turn(ctx, key, own)
    else
      ngx.sleep(POLL_S + own * POLL_STEP_S)
      sleep.ask_agent(route)
    end
    route = hold.current_route(ctx)
  until is_over
  release(ctx)
  ctx.held_ms = (read.time() - start) * 1000
  return route
end

--- Runs when a request has ended.
function hold.finish(ctx)
  release(ctx)
  hold.end_turn(ctx)
end

return hold
