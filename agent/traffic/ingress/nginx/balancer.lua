-- Chooses the endpoint for a request: by canary rule, sticky cookie, zone and weight, among those that their breakers admit.
local add_header = require("ngx.resp").add_header
local addresses = require("addresses")
local breaker = require("breaker")
local read = require("read")

local NONE = {}
--- LEAVING_MS in agent/traffic/network/local-containers.ts, after which the container gets its stop signal.
local LEAVING_S, LEFT_KEPT_S = 1, 3600

local balancer = {}

local function digest(route, text)
  return ngx.md5(ngx.hmac_sha1(route.stickyKey, text)):sub(1, 16)
end

local function is_even(endpoints)
  for _, endpoint in ipairs(endpoints) do
    if endpoint.weight ~= endpoints[1].weight then return false end
  end
  return true
end

local function prepare_backend(route, backend, has_breakers, skip)
  local valid = {}
  backend.weighted, backend.canaries, backend.by_version = {}, {}, {}
  for _, endpoint in ipairs(backend.endpoints) do
    if type(endpoint.address) == "string" and addresses.is_valid(endpoint.address) then
      endpoint.port = assert(tonumber(backend.port), "the backend has no port")
      endpoint.breaker = has_breakers and breaker.new(route, endpoint.address, backend.port) or nil
      endpoint.cookie = route.stickyKey and digest(route, endpoint.address)
      table.insert(valid, endpoint)
      if endpoint.weight > 0 then table.insert(backend.weighted, endpoint) end
      if endpoint.weight > 0 and endpoint.localWeight then
        backend.local_total = (backend.local_total or 0) + endpoint.localWeight
        backend.by_version[endpoint.version] = backend.by_version[endpoint.version] or {}
        table.insert(backend.by_version[endpoint.version], endpoint)
      end
      if endpoint.isCanary then table.insert(backend.canaries, endpoint) end
    else
      skip({ kind = "endpoint", id = route.id, address = tostring(endpoint.address), reason = "not an IP address" })
    end
  end
  backend.endpoints = valid
  backend.weighted.is_even = is_even(backend.weighted)
  for _, endpoint in ipairs(backend.mixedVersions and backend.mixedVersions.leaving or NONE) do
    -- All workers count from when the first of them has loaded it.
    local key = "left " .. endpoint.container
    ngx.shared.state:safe_add(key, read.time(), LEFT_KEPT_S)
    endpoint.port, endpoint.weight = backend.port, 1
    endpoint.open_until = (ngx.shared.state:get(key) or 0) + LEAVING_S
  end
  local match = backend.canaryMatch or NONE
  backend.canary_rules = {}
  for prefix, rule in pairs({ http_ = match.header, cookie_ = match.cookie }) do
    local name = prefix == "http_" and rule.name:gsub("-", "_") or rule.name
    table.insert(backend.canary_rules, { variable = prefix .. name, value = rule.value })
  end
end

--- Adds to a decoded route what `choose` would otherwise compute for every request. `skip` gets the endpoints that are not valid.
function balancer.prepare(route, skip)
  route.backends = { route.backend, route.fallback and route.fallback.backend }
  route.cookie_name = route.stickyKey and "shoal_" .. digest(route, route.id):sub(1, 8)
  for _, backend in ipairs(route.backends) do
    prepare_backend(route, backend, true, skip)
  end
  for _, policies in ipairs({ route.policies, route.defaultPolicies }) do
    for _, policy in ipairs(policies) do
      if policy.forwardAuth then prepare_backend(route, policy.forwardAuth.backend, false, skip) end
    end
  end
end

local function wants_canary(rules)
  for position = 1, #rules do
    local rule = rules[position]
    local value = read.variable(rule.variable)
    if value and (rule.value == nil or rule.value == value) then return true end
  end
  return false
end

--- Returns the endpoint that the cookie names, or else a random one by weight. Canaries with weight 0 count as 1.
local function draw(endpoints, cookie)
  if endpoints.is_even and not cookie then return endpoints[math.random(#endpoints)] end
  local total = 0
  for position = 1, #endpoints do
    local endpoint = endpoints[position]
    if cookie and endpoint.cookie == cookie then return endpoint end
    total = total + (endpoint.weight > 0 and endpoint.weight or 1)
  end
  local point = math.random() * total
  for position = 1, #endpoints - 1 do
    local weight = endpoints[position].weight
    point = point - (weight > 0 and weight or 1)
    if point < 0 then return endpoints[position] end
  end
  return endpoints[#endpoints]
end

local function choose_among(endpoints, cookie, tried)
  if #endpoints == 0 then return nil end
  local endpoint = draw(endpoints, cookie)
  if not tried[endpoint.address] then
    local is_admitted, is_probe = breaker.admit(endpoint.breaker)
    if is_admitted then return endpoint, is_probe end
  end
  local others = {}
  for _, other in ipairs(endpoints) do
    if other ~= endpoint and not tried[other.address] and breaker.is_available(other.breaker) then
      table.insert(others, other)
    end
  end
  return choose_among(others, cookie, tried)
end

--- Returns the endpoint that the cookie names, in any zone, or else a random one by local weight.
local function draw_near(backend, cookie)
  local endpoints, point, drawn = backend.weighted, math.random() * backend.local_total, nil
  for position = 1, #endpoints do
    local endpoint = endpoints[position]
    if cookie and endpoint.cookie == cookie then return endpoint end
    point = point - endpoint.localWeight
    if point < 0 and not drawn then drawn = endpoint end
  end
  return drawn or endpoints[#endpoints]
end

--- Replaces an endpoint whose breaker is open within its version, or a local canary would get the requests of the failed replicas.
local function choose_near(backend, cookie)
  local endpoint = draw_near(backend, cookie)
  local is_admitted, is_probe = breaker.admit(endpoint.breaker)
  if is_admitted then return endpoint, is_probe end
  return choose_among(backend.by_version[endpoint.version], nil, { [endpoint.address] = true })
end

--- Returns an endpoint whose address is not a key of `tried`, and whether the request is the probe of its breaker.
function balancer.choose(route, backend, tried)
  local cookie = route.cookie_name and read.variable("cookie_" .. route.cookie_name)
  if wants_canary(backend.canary_rules) then
    local endpoint, is_probe = choose_among(backend.canaries, cookie, tried or NONE)
    if endpoint then return endpoint, is_probe end
  end
  if backend.local_total and not tried then
    local endpoint, is_probe = choose_near(backend, cookie)
    if endpoint then return endpoint, is_probe end
  end
  return choose_among(backend.weighted, cookie, tried or NONE)
end

--- Like `choose`, but whatever the state of the breakers.
function balancer.choose_any(backend, tried)
  local untried = {}
  for _, endpoint in ipairs(backend.weighted) do
    if not (tried and tried[endpoint.address]) then table.insert(untried, endpoint) end
  end
  return draw(untried)
end

--- Lists the endpoints of other versions that can take a request.
function balancer.other_versions(backend, version)
  local others = {}
  if not backend.mixedVersions then return others end
  for _, endpoint in ipairs(backend.weighted) do
    if endpoint.version ~= version and breaker.is_available(endpoint.breaker) then table.insert(others, endpoint) end
  end
  if #others > 0 then return others end
  -- Only the one that has left last is certain to be running.
  for _, endpoint in ipairs(backend.mixedVersions.leaving) do
    if endpoint.version ~= version and endpoint.open_until > read.time() then others[1] = endpoint end
  end
  return others
end

--- Like `choose`, but among the endpoints of other versions.
function balancer.choose_other_version(backend, version)
  return choose_among(balancer.other_versions(backend, version), nil, NONE)
end

--- Sets the sticky cookie, unless the client already has the one for this endpoint.
function balancer.stick(route, endpoint, scheme)
  if not route.cookie_name or read.variable("cookie_" .. route.cookie_name) == endpoint.cookie then return end
  local secure = scheme == "https" and "; Secure" or ""
  add_header("Set-Cookie", route.cookie_name .. "=" .. endpoint.cookie .. "; Path=/; HttpOnly; SameSite=Lax" .. secure)
end

return balancer
