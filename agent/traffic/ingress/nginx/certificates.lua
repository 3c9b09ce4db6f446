-- Selects the certificate for a TLS handshake by its server name. Without a match, nginx presents the placeholder certificate.
local lrucache = require("resty.lrucache")
local ssl = require("ngx.ssl")
local router = require("router")
local state = require("state")

--- Why OpenSSL has refused a certificate, by `DIGEST NAME`.
local refusals = ngx.shared.refused_certificates
-- Keyed by the PEM text, so that entries outlive a change of state.
local parsed = assert(lrucache.new(256))

local function read(name)
  local file = assert(io.open(ngx.config.prefix() .. name))
  return file:read("*a"), file:close()
end

local placeholder = { names = { "" }, certPem = (read("placeholder.pem")), keyPem = (read("placeholder.key")) }

local function parse(certificate)
  local text = tostring(certificate.certPem) .. tostring(certificate.keyPem)
  local entry = parsed:get(text)
  if entry then return entry end
  entry = { chain = ssl.parse_pem_cert(tostring(certificate.certPem)), key = ssl.parse_pem_priv_key(tostring(certificate.keyPem)) }
  parsed:set(text, entry)
  return entry
end

local function refusal_key(certificate, name)
  return ngx.md5(tostring(certificate.certPem)) .. " " .. name
end

--- Returns whether the handshake now uses the certificate. Only here does OpenSSL check its strength, and that the key belongs to it.
local function use(certificate)
  if certificate.is_refused then return false end
  certificate.parsed = certificate.parsed or parse(certificate)
  local chain, key = certificate.parsed.chain, certificate.parsed.key
  assert(ssl.clear_certs())
  local reason = not (chain and key) and "it is not valid PEM"
    or not ssl.set_cert(chain) and "a key or signature in its chain is too weak"
    or not ssl.set_priv_key(key) and "the private key does not match"
  if not reason then return true end
  certificate.is_refused = true
  refusals:set(refusal_key(certificate, certificate.names[1]), reason)
  return false
end

local function use_first(candidates)
  for position = 1, candidates and #candidates or 0 do
    if use(candidates[position]) then return true end
  end
  return false
end

local certificates = {}

function certificates.select()
  local name = (ssl.server_name() or ""):lower()
  local by_name = state.current().certificates
  local exact, wildcard = by_name[name], by_name[router.wildcard_of(name) or ""]
  if (exact or wildcard) and not (use_first(exact) or use_first(wildcard)) then use(placeholder) end
end

--- Returns whether clients can be expected to trust the certificate of a name.
function certificates.is_trusted(current, name)
  local candidates = router.by_name(current.certificates, name)
  return candidates ~= nil and candidates[1].isTrusted == true and not candidates[1].is_refused
end

--- Lists the certificates of the state that have been refused, as SkippedItem (core/proxy-state.ts).
function certificates.skipped(current)
  local skipped = {}
  for _, key in ipairs(refusals:get_keys(0)) do
    local name = key:match(" (.*)")
    for _, certificate in ipairs(current.certificates[name] or {}) do
      local reason = refusal_key(certificate, name) == key and refusals:get(key)
      if reason then table.insert(skipped, { kind = "certificate", id = name, reason = reason }) end
    end
  end
  return skipped
end

return certificates
