-- Selects the certificate for a TLS handshake by its server name. Without a match, nginx presents the placeholder certificate.
local lrucache = require("resty.lrucache")
local ssl = require("ngx.ssl")
local router = require("router")
local state = require("state")

-- Keyed by the PEM text, so that entries outlive a change of state.
local parsed = assert(lrucache.new(256))

local function parse(certificate)
  local text = certificate.certPem .. certificate.keyPem
  local entry = parsed:get(text)
  if entry then return entry end
  entry = { chain = ssl.parse_pem_cert(certificate.certPem), key = ssl.parse_pem_priv_key(certificate.keyPem) }
  if not (entry.chain and entry.key) then ngx.log(ngx.ERR, "the certificate for ", certificate.names[1], " is not valid") end
  parsed:set(text, entry)
  return entry
end

local certificates = {}

function certificates.select()
  local name = ssl.server_name()
  local certificate = name and router.by_name(state.current().certificates, name:lower())
  if not certificate then return end
  certificate.parsed = certificate.parsed or parse(certificate)
  local chain, key = certificate.parsed.chain, certificate.parsed.key
  if not (chain and key) then return end
  assert(ssl.clear_certs())
  assert(ssl.set_cert(chain))
  assert(ssl.set_priv_key(key))
end

return certificates
