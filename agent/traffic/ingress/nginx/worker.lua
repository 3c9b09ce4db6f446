-- The life cycle of worker processes. The master runs the top level of this file whenever it loads the configuration.
local ffi = require("ffi")

ffi.cdef([[
  int fchdir(int descriptor);
  int fileno(void *file);
  int getpid(void);
  int getppid(void);
  int kill(int pid, int signal);
  int prctl(int option, unsigned long argument, unsigned long, unsigned long, unsigned long);
]])

local PR_SET_PDEATHSIG, SIGKILL, SIGTERM = 1, 9, 15
local DAY_S = 86400
--- Each takes about 18 MiB.
local OLD_WORKERS_MAX = 24
local master_pid = ffi.C.getpid()

local function open(name)
  return assert(io.open(ngx.config.prefix() .. name))
end

local function read(name)
  local file = open(name)
  return file:read("*a"), file:close()
end

local listeners, stream = read("listeners.conf"), (read("stream.conf"))
--- The workers cannot enter the runtime directory. They reach the sockets in it through this handle, as their working directory.
local sockets = open("sockets")

--- After a reload, the old workers stay for their open connections. Any team can cause reloads, so the oldest are ended above a limit.
local function limit_old_workers()
  local file = io.open("/proc/self/task/" .. master_pid .. "/children")
  local pids = {}
  for pid in (file and file:read("*a") or ""):gmatch("%d+") do
    table.insert(pids, tonumber(pid))
  end
  if file then file:close() end
  for position = 1, #pids - math.max(OLD_WORKERS_MAX, 2 * ngx.worker.count()) do
    ffi.C.kill(pids[position], SIGTERM)
  end
end

limit_old_workers()

local generation = ngx.md5(listeners .. stream)

local function set_random_seed()
  local file = assert(io.open("/dev/urandom"))
  local random_seed = 0
  for _, byte in ipairs({ file:read(6):byte(1, 6) }) do
    random_seed = random_seed * 256 + byte
  end
  file:close()
  math.randomseed(random_seed)
end

local worker = {}

function worker.start()
  -- The workers of a killed master would keep its ports, and no new master could bind them.
  ffi.C.prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0)
  if ffi.C.getppid() ~= master_pid then os.exit(1) end
  assert(ffi.C.fchdir(ffi.C.fileno(sockets)) == 0)
  set_random_seed()
  -- nginx ends a worker's timers when that worker has stopped accepting connections.
  local key = "accepting " .. ngx.worker.pid()
  ngx.shared.state:safe_set(key, generation)
  ngx.timer.every(DAY_S, function(is_exiting)
    if is_exiting then ngx.shared.state:delete(key) end
  end)
  -- Workers start only after the master has bound every listener of their configuration.
  ngx.shared.state:safe_set("stream", stream)
  ngx.shared.state:safe_set("listeners", listeners)
end

--- Returns the texts of listeners.conf and stream.conf as of the last successful start or reload.
function worker.listeners()
  return ngx.shared.state:get("listeners"), ngx.shared.state:get("stream")
end

function worker.is_alive(pid)
  return ffi.C.kill(pid, 0) == 0
end

--- Returns whether workers with other listeners than this one's accept connections, as they do for a moment in a reload.
function worker.is_reloading()
  for _, key in ipairs(ngx.shared.state:get_keys(0)) do
    local pid = tonumber(key:match("^accepting (%d+)") or "")
    if pid and not worker.is_alive(pid) then ngx.shared.state:delete(key) end
    if pid and (ngx.shared.state:get(key) or generation) ~= generation then return true end
  end
  return false
end

return worker
