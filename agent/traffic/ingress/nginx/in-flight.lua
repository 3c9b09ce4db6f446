-- Counts the requests in flight to each address. Each worker publishes its own counts under its process id, so the requests of a
-- worker that has crashed are not counted.
local worker = require("worker")

local shared = ngx.shared.in_flight
local own = {}

local in_flight = {}

function in_flight.add(address, change)
  local entry = own[address] or { key = ngx.worker.pid() .. " " .. address, count = 0 }
  entry.count = entry.count + change
  own[address] = entry.count > 0 and entry or nil
  shared:set(entry.key, entry.count > 0 and entry.count or nil)
end

--- Returns the counts of all workers by address.
function in_flight.report()
  local counts = {}
  for _, key in ipairs(shared:get_keys(0)) do
    local pid, address = key:match("(%d+) (.*)")
    if worker.is_alive(tonumber(pid)) then
      counts[address] = (counts[address] or 0) + (shared:get(key) or 0)
    else
      shared:delete(key)
    end
  end
  return counts
end

return in_flight
