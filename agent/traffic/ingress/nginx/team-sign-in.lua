-- Admits only the members of a team, without asking the agent.
--   1. A browser without a cookie gets a nonce, and is redirected to the console.
--   2. The agent checks the user, and signs a ticket for that nonce and name (team-sign-in.ts).
--   3. The browser brings the ticket to CALLBACK_PATH, and gets the cookie.
-- A ticket and a cookie are both EXPIRY.USER.TEAM.SIGNATURE. The prefix __Host- ties a cookie to one name and to HTTPS.
local base64 = require("ngx.base64")
local client = require("client")
local read = require("read")
local reply = require("reply")

local MEMBER_COOKIE, NONCE_COOKIE = "__Host-shoal-member", "__Host-shoal-nonce"
local MEMBER_LIFE_S, NONCE_LIFE_S = 3600, 900
local PATH_LENGTH_MAX = 2048

local team_sign_in = { CALLBACK_PATH = "/.well-known/shoal/sign-in" }

local function sign(key, context, payload)
  return base64.encode_base64url(ngx.hmac_sha1(key, context .. " " .. payload))
end

--- Returns the encoded user and the team of a ticket or cookie, if it is valid.
local function verify(key, context, token)
  local payload, expiry, user, team, signature = (token or ""):match("^((%d+)%.([%w_-]+)%.([%w_-]*))%.([%w_-]+)$")
  if not payload or tonumber(expiry) < ngx.time() then return nil end
  -- Both sides are hashed again, so that the time of the comparison says nothing about the right signature.
  if ngx.hmac_sha1(key, signature) ~= ngx.hmac_sha1(key, sign(key, context, payload)) then return nil end
  return user, team
end

local function cookie_of(ctx, name)
  local cookies = "; " .. (client.header(ctx.headers, "cookie", "; ") or "")
  return cookies:match(";%s*" .. name:gsub("%-", "%%-") .. "=([%w._-]+)")
end

local function redirect_with_cookie(url, name, value, life_s)
  ngx.header["Set-Cookie"] = name .. "=" .. value .. "; Max-Age=" .. life_s .. "; Path=/; Secure; HttpOnly; SameSite=Lax"
  ngx.header["Cache-Control"] = "no-store"
  return ngx.redirect(url, 302)
end

local function is_navigation(ctx)
  local mode = client.header(ctx.headers, "sec-fetch-mode")
  if mode then return mode == "navigate" end
  return (client.header(ctx.headers, "accept") or ""):find("text/html", 1, true) ~= nil
end

--- Ends the request unless it has the cookie of a member. `rule` has the `team`, and the `stack` and `app` of the route.
function team_sign_in.enforce(ctx, rule)
  local settings = ctx.state.sign_in
  if not settings then return reply.unavailable(ctx, "auth-unavailable", "sign-in is not available.") end
  if not ctx.is_named then return reply.send(403, "403 Forbidden: open this site by its name.\n") end
  if ctx.scheme ~= "https" then return reply.to_https(ctx) end
  local user, team = verify(settings.key, "cookie " .. ctx.host, cookie_of(ctx, MEMBER_COOKIE))
  if user and team == rule.team then
    ctx.user = base64.decode_base64url(user)
    return
  end
  if not is_navigation(ctx) then return reply.send(401, "401 Unauthorized: open this site in a browser to sign in.\n") end
  -- Tabs that sign in at the same time share the nonce. nginx's request id comes from OpenSSL's random generator.
  local nonce = cookie_of(ctx, NONCE_COOKIE)
  if not (nonce and #nonce == 32) then nonce = read.variable("request_id") end
  local path = #read.variable("request_uri") <= PATH_LENGTH_MAX and read.variable("request_uri") or "/"
  local page = table.concat({ settings.consoleUrl, "#/route-sign-in", rule.stack, rule.app, ctx.route.id }, "/")
  local query = "?host=" .. ngx.escape_uri(ctx.host) .. "&nonce=" .. nonce .. "&path=" .. ngx.escape_uri(path)
  return redirect_with_cookie(page .. query, NONCE_COOKIE, nonce, NONCE_LIFE_S)
end

--- Serves CALLBACK_PATH.
function team_sign_in.finish(ctx)
  local settings, nonce = ctx.state.sign_in, cookie_of(ctx, NONCE_COOKIE)
  local user, team
  if settings and nonce then user, team = verify(settings.key, "ticket " .. nonce .. " " .. ctx.host, read.variable("arg_ticket")) end
  if not user then
    return reply.send(403, "403 Forbidden: this sign-in has expired, or began in another browser. Open the site again.\n")
  end
  local payload = table.concat({ ngx.time() + MEMBER_LIFE_S, user, team }, ".")
  local path = ngx.unescape_uri(read.variable("arg_path") or ""):match("^/[!-\255]*$") or "/"
  local cookie = payload .. "." .. sign(settings.key, "cookie " .. ctx.host, payload)
  return redirect_with_cookie("https://" .. ctx.host .. path, MEMBER_COOKIE, cookie, MEMBER_LIFE_S)
end

return team_sign_in
