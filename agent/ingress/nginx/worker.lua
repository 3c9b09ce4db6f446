-- The life cycle of worker processes. The master runs the top level of this file whenever it loads the configuration.
local ffi = require("ffi")

ffi.cdef([[
  int getpid(void);
  int getppid(void);
  int kill(int pid, int signal);
  int prctl(int option, unsigned long argument, unsigned long, unsigned long, unsigned long);
]])

local PR_SET_PDEATHSIG, SIGKILL = 1, 9
local master_pid = ffi.C.getpid()

local file = assert(io.open(ngx.config.prefix() .. "listeners.conf"))
local listeners = file:read("*a")
file:close()

local worker = {}

function worker.start()
  -- The workers of a killed master would keep its ports, and no new master could bind them.
  ffi.C.prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0)
  if ffi.C.getppid() ~= master_pid then os.exit(1) end
  math.randomseed(ngx.now() * 1000 + ngx.worker.pid())
  -- Workers start only after the master has bound every listener of their configuration.
  ngx.shared.state:safe_set("listeners", listeners)
end

--- Returns the text of listeners.conf as of the last successful start or reload.
function worker.listeners()
  return ngx.shared.state:get("listeners")
end

function worker.is_alive(pid)
  return ffi.C.kill(pid, 0) == 0
end

return worker
