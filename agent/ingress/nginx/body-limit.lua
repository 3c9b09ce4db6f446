-- Limits request bodies without buffering them. A Content-Length is compared with the route's limit. A body of unknown length can
-- only be limited by client_max_body_size, which is fixed for a location. So there is a location for each of a series of common
-- sizes (body-limits.conf, written by bin/shoal-ingress), and such a request moves to the smallest one that its route allows.
local steps = {}
for line in io.lines(ngx.config.prefix() .. "body-limits.conf") do
  local location, bytes = line:match("(@body_(%d+))")
  table.insert(steps, { location = location, bytes = tonumber(bytes) })
end

local body_limit = {}

--- Returns the location whose limit is `bytes` or the next larger step, or nil if there is none.
function body_limit.location(bytes)
  for position = 1, #steps do
    if steps[position].bytes >= bytes then return steps[position].location end
  end
end

return body_limit
