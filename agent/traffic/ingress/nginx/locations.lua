-- Chooses the nginx location for a request. Some settings are fixed for a location, so locations.conf, which bin/shoal-ingress writes,
-- has one for each combination. A body of unknown length can only be limited by client_max_body_size, so there is a series of common
-- sizes, and such a request moves to the smallest one that its route allows.
local client = require("client")
local other_version = require("other-version")
local policies = require("policies")
local read = require("read")

--- How long `location /` waits for a client that neither sends nor reads (nginx.conf).
local CLIENT_TIMEOUT_MS = 300000

local steps = {}
for included in io.lines(ngx.config.prefix() .. "listeners.conf") do
  if included == "include body-limits.conf;" then
    for line in io.lines(ngx.config.prefix() .. "body-limits.conf") do
      steps[#steps + 1] = tonumber(line:match("^location @body_(%d+) ") or "")
    end
  end
end

local function is_grpc(headers)
  local content_type = client.header(headers, "content-type")
  if not content_type or content_type:sub(1, 16) ~= "application/grpc" then return false end
  return (content_type .. ";"):find("^[+;]", 17) and read.variable("http2") == "h2"
end

local function body_step(route, headers)
  if route.maxBodyBytes == 0 or rawget(headers, "content-length") then return nil end
  -- Over HTTP/2, nothing announces a body.
  if not (rawget(headers, "transfer-encoding") or read.variable("http2") == "h2") then return nil end
  for position = 1, #steps do
    if steps[position] >= route.maxBodyBytes then return "@body_" .. steps[position] end
  end
end

local locations = {}

--- Returns the named location that must serve a request, or nil if `location /` can.
function locations.choose(route, headers, covering)
  if is_grpc(headers) then return "@grpc" end
  local is_patient = route.timeoutMs > CLIENT_TIMEOUT_MS
  local step = body_step(route, headers)
  local is_compressed = #covering > 0 and policies.has(covering, "compress")
  local is_mixed = other_version.applies(route.backend, headers)
  -- Each location takes 35 KB of memory, so those for a GET or HEAD have only the smallest limit.
  if is_mixed and step then step = "@body_" .. steps[1] end
  if not (step or is_compressed or is_patient or is_mixed or route.stripsPrefix) then return nil end
  return (step or "@proxy") .. (is_compressed and "_gzip" or "") .. (is_patient and "_patient" or "") .. (is_mixed and "_mixed" or "")
end

return locations
