-- Counts the requests of each route by path. Each worker counts in its own memory, and queues a batch in shared memory every few
-- seconds, from which the agent takes it. `PathBatch` in core/proxy-state.ts describes a batch.
local cjson = require("cjson")
local memoize = require("memoize")
local read = require("read")

local queues = ngx.shared.paths
local FLUSH_DELAY_S, SEGMENTS_MAX, SEGMENT_LENGTH_MAX = 5, 4, 24
--- A batch has room for this many paths, and for as many again that are slow or fail. A scan therefore cannot hide those.
local PATHS_MAX, SLOW_MS = 40, 500
--- Once the queues are half full, each route may have this many batches in them.
local SHARE_BATCHES = 4

local batches = {}
local is_flush_due = false

local function flush()
  for id, batch in pairs(batches) do
    if queues:free_space() * 2 > queues:capacity() or (queues:llen(id) or 0) < SHARE_BATCHES then
      queues:rpush(id, cjson.encode({ routeId = id, atMs = batch.at_ms, paths = batch.list }))
    end
  end
  batches, is_flush_due = {}, false
end

--- Keeps words, and names such as v1 or oauth2. Anything else may be an ID, a token or an e-mail address.
local function generalize(segment)
  if #segment > SEGMENT_LENGTH_MAX then return "*" end
  return (segment:find("^[%a._-]+$") or segment:find("^%a+%d%d?$")) and segment or "*"
end

local pattern_of = memoize(function(path)
  local pattern, count = "", 0
  for segment in path:sub(1, 512):match("^[^?;#]*"):gmatch("[^/]+") do
    if count == SEGMENTS_MAX then return pattern .. "/..." end
    pattern, count = pattern .. "/" .. generalize(segment), count + 1
  end
  return count == 0 and "/" or pattern
end)

local path_counters = {}

function path_counters.record(route, path, status, has_failed, latency_ms)
  local batch = batches[route.id]
  if not batch then
    batch = { at_ms = math.floor(read.time() * 1000 + 0.5), list = {}, by_path = {} }
    batches[route.id] = batch
  end
  local key = status == 404 and "(not found)" or pattern_of(path)
  local room = (has_failed or latency_ms >= SLOW_MS) and 2 * PATHS_MAX or PATHS_MAX
  if not batch.by_path[key] and #batch.list >= room then key = "(other)" end
  local counts = batch.by_path[key]
  if not counts then
    counts = { key, 0, 0, 0, 0 }
    batch.by_path[key], batch.list[#batch.list + 1] = counts, counts
  end
  -- The clock may have been set back during the request.
  latency_ms = math.max(0, latency_ms)
  counts[2], counts[3] = counts[2] + 1, counts[3] + (has_failed and 1 or 0)
  counts[4], counts[5] = counts[4] + latency_ms, math.max(counts[5], latency_ms)
  if is_flush_due then return end
  -- A worker that is exiting can start no timer.
  is_flush_due = ngx.timer.at(FLUSH_DELAY_S, flush)
  if not is_flush_due then flush() end
end

--- Removes all batches, and returns them as a JSON list.
function path_counters.take()
  local texts = {}
  for _, id in ipairs(queues:get_keys(0)) do
    for _ = 1, queues:llen(id) or 0 do
      texts[#texts + 1] = queues:lpop(id)
    end
  end
  return "[" .. table.concat(texts, ",") .. "]"
end

return path_counters
