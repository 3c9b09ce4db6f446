# shellcheck shell=bash
# Boots and stops guests, and runs commands in them.

qemu_options() { # ACCELERATOR, sets QEMU
  # Newer vector instructions are slower to emulate than the code that they replace.
  local cpu=Nehalem accelerator=(-accel "$1")
  [[ $1 != kvm ]] || cpu=host
  # Each instruction takes one nanosecond on the guest's clock, however long its emulation takes.
  [[ $1 != icount ]] || accelerator=(-accel tcg -icount shift=0)
  QEMU=(qemu-system-x86_64 "${accelerator[@]}" -cpu "$cpu" -smp "${SHOAL_VM_CPUS:-1}" -m "${SHOAL_VM_MEMORY:-2048}"
    -nodefaults -display none -no-reboot -serial stdio -kernel "$DATA/image/kernel" -initrd "$DATA/image/initrd")
}

# In a nested virtual machine, /dev/kvm can exist although every guest hangs. So the trial must get as far as running a program.
guest_choose_accelerator() {
  [[ -z ${SHOAL_VM_ACCEL-} ]] || { echo "$SHOAL_VM_ACCEL" && return; }
  if guest_boots_with kvm; then echo kvm; else echo tcg; fi
}

guest_boots_with() { # ACCELERATOR
  qemu_options "$1"
  timeout --foreground --signal KILL 20 "${QEMU[@]}" -append 'console=ttyS0 quiet panic=-1 rdinit=/bin/sh -- -c "echo booted"' \
    </dev/null &>"$DATA/trial.log" || true
  grep -q '^booted' "$DATA/trial.log"
}

command_on() { # GUEST
  [[ -e $DATA/$1.qcow2 ]] || qemu-img create -q -f qcow2 -F raw -b "$DATA/image/disk" "$DATA/$1.qcow2"
  guest_disconnect "$1"
  qemu_options "$(<"$DATA/accelerator")"
  spawn "$1" "${QEMU[@]}" -drive "file=$DATA/$1.qcow2,if=virtio" -device virtio-rng-pci \
    -netdev "tap,id=net,ifname=$1,script=no,downscript=no" -device "virtio-net-pci,netdev=net,romfile=,mac=$(guest_mac "$1")" \
    -append "root=/dev/vda ro console=ttyS0 quiet systemd.show_status=1 systemd.hostname=$1 mitigations=off nowatchdog no_timer_check"
  wait_until 600 guest_responds "$1" || die "$1 did not boot: $(tail -n 20 "$DATA/$1.log")"
}

guest_responds() { # GUEST
  process_is_running "$DATA/$1.pid" || die "QEMU has exited: $(tail -n 20 "$DATA/$1.log")"
  (command_exec "$1" true) </dev/null &>/dev/null || ! sleep 1
}

command_off() { # GUEST
  process_end "$DATA/$1.pid" KILL 60
  guest_disconnect "$1"
}

# Replaces this shell. Commands share one connection, because a login takes seconds under emulation.
command_exec() { # GUEST LINE
  command_outside ssh -F /dev/null -i "$DATA/image/key" -o BatchMode=yes -o LogLevel=ERROR -o KexAlgorithms=curve25519-sha256 \
    -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o ConnectTimeout=30 -o ServerAliveInterval=30 \
    -o ControlMaster=auto -o ControlPersist=1h -S "$DATA/$1.ssh" "root@$(guest_address "$1")" "${@:2}"
}

guest_disconnect() { ssh -F /dev/null -S "$DATA/$1.ssh" -O exit "$1" 2>/dev/null || true; } # GUEST

command_status() {
  local guest
  for guest in "${GUESTS[@]}"; do
    if process_is_running "$DATA/$guest.pid"; then echo "$guest on"; else echo "$guest off"; fi
  done
}

command_logs() { # DIRECTORY
  local guest
  mkdir -p "$1"
  for guest in "${GUESTS[@]}"; do
    [[ -e $DATA/$guest.log ]] || continue
    cp "$DATA/$guest.log" "$1/$guest.console"
    # The journal of a guest that is off explains its shutdown.
    (command_on "$guest" && command_exec "$guest" 'journalctl -o short-precise') >"$1/$guest.journal" || note "$guest has sent no journal"
  done
}
