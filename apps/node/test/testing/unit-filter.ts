import { execFile } from "node:child_process";
import { promisify } from "node:util";

const run = promisify(execFile);

/** The system calls that systemd always allows, because it needs them to start a program. */
const ALWAYS_ALLOWED = ["@default", "execve"];

/**
 * Returns a launcher that applies the unit's `SystemCallFilter` and `RestrictAddressFamilies` without systemd.
 *
 * `systemd-analyze` expands the lists, and python3 loads them through libseccomp, which is installed with systemd. A
 * forbidden call kills the program, even though the unit would only return an error. Otherwise, a test could pass just
 * because Node.js ignored the error.
 */
export const unitFilterLauncher = async (unit: string): Promise<string[]> => {
  const allowed = new Set<string>();
  for (const [, isDenied, words = ""] of unit.matchAll(/^SystemCallFilter=(~?)(.+)$/gm)) {
    for (const call of await callsOf(words.trim().split(/\s+/))) {
      if (isDenied) allowed.delete(call);
      else allowed.add(call);
    }
  }
  for (const call of await callsOf(ALWAYS_ALLOWED)) allowed.add(call);
  const [, families = ""] = /^RestrictAddressFamilies=(.+)$/m.exec(unit) ?? [];
  return ["python3", "-c", LOAD_FILTER, [...allowed].join(" "), families];
};

/** Expands system call groups, which may contain other groups. */
const callsOf = async (words: readonly string[]): Promise<string[]> => {
  const calls = words.map(async (word) => {
    if (!word.startsWith("@")) return [word];
    const { stdout } = await run("systemd-analyze", ["syscall-filter", word]);
    const [, ...lines] = stdout.split("\n").map((line) => line.trim());
    return callsOf(lines.filter((line) => line !== "" && !line.startsWith("#")));
  });
  return (await Promise.all(calls)).flat();
};

/**
 * The script that loads the filter. A negative call number means that this architecture or libseccomp does not support
 * the call.
 */
const LOAD_FILTER = `
import ctypes, errno, os, socket, sys
KILL_PROCESS, ALLOW, PR_SET_NO_NEW_PRIVS = 0x80000000, 0x7fff0000, 38
REFUSE, EQUAL = 0x00050000 | errno.EAFNOSUPPORT, 4
class Compare(ctypes.Structure):
    _fields_ = [("arg", ctypes.c_uint), ("op", ctypes.c_int), ("a", ctypes.c_uint64), ("b", ctypes.c_uint64)]
seccomp = ctypes.CDLL("libseccomp.so.2")
seccomp.seccomp_init.restype = ctypes.c_void_p
rules = ctypes.c_void_p(seccomp.seccomp_init(ctypes.c_uint32(KILL_PROCESS)))
families = {int(getattr(socket, name)) for name in sys.argv[2].split()}
number = seccomp.seccomp_syscall_resolve_name(b"socket")
for family in range(64):
    only = (Compare * 1)(Compare(0, EQUAL, family, 0))
    action = ctypes.c_uint32(ALLOW if family in families else REFUSE)
    if seccomp.seccomp_rule_add_array(rules, action, number, 1, only) != 0: sys.exit("no rule for sockets")
for name in sys.argv[1].split():
    if name == "socket": continue
    number = seccomp.seccomp_syscall_resolve_name(name.encode())
    if number >= 0 and seccomp.seccomp_rule_add(rules, ctypes.c_uint32(ALLOW), number, 0) != 0:
        sys.exit("no rule for " + name)
ctypes.CDLL(None).prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
if seccomp.seccomp_load(rules) != 0: sys.exit("the filter was not loaded")
os.execvp(sys.argv[3], sys.argv[3:])`;
