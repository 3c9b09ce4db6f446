-- LuaJIT cannot compile pattern matching, so what a request needs from it is remembered. Clients choose the texts, hence the limits.
local ENTRIES_MAX, LENGTH_MAX = 4096, 128

--- Returns a function that calls `compute` only for a text that it has not seen lately.
return function(compute)
  local results, count = {}, 0
  return function(text)
    local result = results[text]
    if result ~= nil then return result end
    result = compute(text)
    if count >= ENTRIES_MAX then results, count = {}, 0 end
    if #text <= LENGTH_MAX then results[text], count = result, count + 1 end
    return result
  end
end
