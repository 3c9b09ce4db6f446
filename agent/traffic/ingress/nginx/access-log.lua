-- Queues the lines of the access log in shared memory, from which the agent takes them. The proxy writes no file, so a full disk or a
-- stopped agent costs lines, which are counted, and never requests. `accessLogFields` in core/proxy-state.ts describes a line.
local buffer = require("string.buffer")
local client = require("client")
local read = require("read")

local queue, counters = ngx.shared.access_log, ngx.shared.counters
local FLUSH_DELAY_S, BATCH_BYTES, CHUNK_BYTES = 0.25, 30 * 1024, 2 * 1024 * 1024
--- Once the queue is half full, each route may have this much in it.
local SHARE_BYTES = 256 * 1024
local VERSIONS = { ["HTTP/1.0"] = "1.0", ["HTTP/1.1"] = "1.1", ["HTTP/2.0"] = "2" }

--- This worker's unsent `text` and number of `lines`, by route id.
local batches = {}
local is_flush_due = false

local function flush(id, batch)
  local text = batch.text:get()
  local has_room = queue:free_space() * 2 > queue:capacity() or (counters:get("queued " .. id) or 0) < SHARE_BYTES
  if has_room and queue:rpush("batches", id .. " " .. #text .. "\n" .. text) then
    counters:incr("queued " .. id, #text, 0)
  else
    counters:incr("dropped " .. id, batch.lines, 0)
    ngx.shared.state:safe_set("has_dropped", true)
  end
  batch.lines = 0
end

local function flush_all()
  for id, batch in pairs(batches) do
    if batch.lines > 0 then flush(id, batch) end
  end
  batches, is_flush_due = {}, false
end

--- nginx refuses line breaks in a request, but not tabs.
local function field(text, length_max)
  if not text then return "" end
  if #text > length_max then text = text:sub(1, length_max) end
  return text:find("\t", 1, true) and text:gsub("\t", " ") or text
end

local function without_query(url)
  local mark = url and url:find("?", 1, true)
  return mark and url:sub(1, mark - 1) or url
end

local access_log = {}

function access_log.write(ctx, status)
  local route, headers, now = ctx.route, ctx.headers, read.time()
  local batch = batches[route.id]
  if not batch then
    batch = { text = buffer.new(), lines = 0 }
    batches[route.id] = batch
  end
  local target, referer = read.variable("request_uri"), client.header(headers, "referer")
  if route.accessLog ~= "with-query" then target, referer = without_query(target), without_query(referer) end
  local text = batch.text
  text:putf("%d\t%s\t%s\t%s\t", now * 1000 + 0.5, ctx.request_id, ctx.client, ctx.scheme)
  text:put(field(ctx.host, 253), "\t", field(ngx.req.get_method(), 32), "\t", field(target, 2048), "\t")
  text:putf("%s\t%d\t%s\t", VERSIONS[read.variable("server_protocol")] or "1.1", status, read.variable("body_bytes_sent"))
  text:putf("%d\t%s\t%s\t", read.request_age_ms(), ctx.container or "", ctx.failure or "")
  text:put(field(ctx.user, 256), "\t", field(referer, 512), "\t", field(client.header(headers, "user-agent"), 512), "\n")
  batch.lines = batch.lines + 1
  if #text >= BATCH_BYTES then flush(route.id, batch) end
  if is_flush_due then return end
  -- A worker that is exiting can start no timer.
  is_flush_due = ngx.timer.at(FLUSH_DELAY_S, flush_all)
  if not is_flush_due then flush_all() end
end

--- Removes the oldest batches. Each is `ROUTE_ID LENGTH`, a line feed and its lines. Then follow the lines `dropped ROUTE_ID COUNT`,
--- `first` if this is the first call since nginx started, and `more` if the queue is not empty.
function access_log.take(routes)
  local parts, size = {}, 0
  while size < CHUNK_BYTES do
    local batch = queue:lpop("batches")
    if not batch then break end
    local id, length = batch:match("^(%S+) (%d+)")
    counters:incr("queued " .. id, -tonumber(length))
    table.insert(parts, batch)
    size = size + #batch
  end
  if ngx.shared.state:get("has_dropped") then
    ngx.shared.state:delete("has_dropped")
    for id in pairs(routes) do
      local count = counters:get("dropped " .. id) or 0
      if count > 0 and counters:incr("dropped " .. id, -count) then table.insert(parts, ("dropped %s %d\n"):format(id, count)) end
    end
  end
  if ngx.shared.state:safe_add("was_log_taken", true) then table.insert(parts, "first\n") end
  if size >= CHUNK_BYTES then table.insert(parts, "more\n") end
  return parts
end

return access_log
