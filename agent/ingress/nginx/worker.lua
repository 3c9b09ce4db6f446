-- The life cycle of worker processes.
local ffi = require("ffi")

ffi.cdef([[
  int getpid(void);
  int getppid(void);
  int kill(int pid, int signal);
  int prctl(int option, unsigned long argument, unsigned long, unsigned long, unsigned long);
]])

local PR_SET_PDEATHSIG, SIGKILL = 1, 9
local master_pid = ffi.C.getpid()

local worker = {}

function worker.start()
  -- The workers of a killed master would keep its ports, and no new master could bind them.
  ffi.C.prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0)
  if ffi.C.getppid() ~= master_pid then os.exit(1) end
  math.randomseed(ngx.now() * 1000 + ngx.worker.pid())
end

function worker.is_alive(pid)
  return ffi.C.kill(pid, 0) == 0
end

return worker
