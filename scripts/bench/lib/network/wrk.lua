-- With the argument "post", wrk sends POST requests with a short pause. It always prints its totals as the last line, in JSON.
function init(arguments)
  if arguments[1] ~= "post" then return end
  wrk.method, wrk.body = "POST", "order=1"
  delay = function() return 10 end
end

function done(summary)
  local errors = summary.errors
  local failed = errors.connect + errors.read + errors.write + errors.status + errors.timeout
  print(string.format('{"requests":%d,"failed":%d,"seconds":%f}', summary.requests, failed, summary.duration / 1e6))
end
