-- Reads nginx's variables and clock in a way that LuaJIT can compile. Use it instead of reading `ngx.var` or calling `ngx.now`.
-- In the lua-resty-core of Debian 12, those end in a tail call to a built-in function, so no trace can start in them. After ten
-- attempts LuaJIT blacklists them, and then compiles no code that calls them. These functions get compiled first, which prevents that.
local var, now, start_time = ngx.var, ngx.now, ngx.req.start_time

local read = {}

function read.variable(name)
  return var[name]
end

--- Returns the Unix time in seconds, as of the start of this turn of nginx's event loop.
function read.time()
  return (now())
end

--- Returns the whole milliseconds since the request began.
function read.request_age_ms()
  return (math.floor((now() - start_time()) * 1000 + 0.5))
end

return read
