-- The responses that the proxy makes itself. Each function ends the request.
local read = require("read")

local reply = {}

function reply.send(status, body, content_type)
  ngx.status = status
  ngx.header["Content-Type"] = content_type or "text/plain; charset=utf-8"
  ngx.header["Content-Length"] = #body
  ngx.print(body)
  return ngx.exit(ngx.HTTP_OK)
end

--- Responds with 503. `reason` is a FailureReason (core/proxy-state.ts).
function reply.unavailable(ctx, reason, text)
  ctx.failure = reason
  return reply.send(503, "503 Service Unavailable: " .. text .. "\n")
end

function reply.too_many_requests(wait_s)
  ngx.header["Retry-After"] = math.ceil(wait_s)
  return reply.send(429, "429 Too Many Requests: try again later.\n")
end

function reply.to_https(ctx)
  return ngx.redirect("https://" .. ctx.host .. read.variable("request_uri"), 308)
end

return reply
