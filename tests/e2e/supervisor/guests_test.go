//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor"
)

// The test binary is also the program that the tests run: with the argument guestFlag it calls one of guests.
const guestFlag = "-guest"

func init() {
	if len(os.Args) > 2 && os.Args[1] == guestFlag {
		guests[os.Args[2]]()
		os.Exit(0)
	}
}

var guests = map[string]func(){}

// addGuests registers guest programs. Call it in the declaration of a variable, because init needs them all.
func addGuests(more map[string]func()) bool {
	maps.Copy(guests, more)
	return true
}

var _ = addGuests(basicGuests())

func basicGuests() map[string]func() {
	return map[string]func(){
		"files": filesGuest, "tcp": tcpGuest, "unix": unixGuest, "processes": processesGuest, "signals": signalsGuest, "shared": sharedGuest,
		"clock": clockGuest, "threads": threadsGuest, "escape": escapeGuest, "write": writeGuest, "list": listGuest, "supervise": superviseGuest,
		"cat":    func() { _, _ = io.Copy(os.Stdout, os.Stdin); os.Exit(7) },
		"sleep":  func() { fmt.Println("sleeps"); time.Sleep(time.Hour) },
		"last":   func() { fmt.Println("the same process:", os.Args[3] == fmt.Sprint(os.Getpid())) },
		"script": scriptGuest, "race": raceGuest,
		"wake": wakeGuest,
		"last-words": func() {
			runtime.LockOSThread()
			go func() {
				runtime.LockOSThread() // so its thread exits with it
				fmt.Println("gives up")
			}()
			time.Sleep(time.Second)
			fmt.Println("still runs")
		},
		"count": func() {
			for n := 1; n != 0; n++ {
			}
		},
		"long spin": func() { // its loop has more instructions than the first inspections follow
			var flag atomic.Bool
			time.AfterFunc(time.Millisecond, func() { flag.Store(true) })
			for !flag.Load() {
				for range 200 {
					flag.Load()
				}
			}
			fmt.Println("done")
		},
		"select loop": func() {
			closed, turns := make(chan int), make(chan int)
			close(closed)
			go func() {
				for n := 0; ; n++ {
					select {
					case <-closed:
					case turns <- n:
						return
					}
				}
			}()
			time.Sleep(50 * time.Millisecond)
			fmt.Println("done after", <-turns)
		},
		"spin": func() {
			var flag atomic.Bool
			time.AfterFunc(time.Millisecond, func() { flag.Store(true) })
			for !flag.Load() {
				continue
			}
			fmt.Println("done")
		},
	}
}

func self(args ...string) *exec.Cmd {
	exe, _ := os.Executable()
	return exec.Command(exe, append([]string{guestFlag}, args...)...)
}

// say prints the result of an operation, without the paths and addresses in its error.
func say(what string, err error) {
	var no syscall.Errno
	if errors.As(err, &no) {
		err = no
	}
	fmt.Println(what+":", err)
}

func ok[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func listGuest() {
	for _, dir := range os.Args[3:] {
		entries, _ := os.ReadDir(dir)
		for _, e := range entries {
			text, _ := os.ReadFile(dir + "/" + e.Name())
			fmt.Printf("%s/%s %v %q\n", dir, e.Name(), e.Type(), text)
		}
	}
}

func filesGuest() {
	say("append", errors.Join(ok(os.OpenFile("old/a", os.O_APPEND|os.O_WRONLY, 0)).Truncate(2), os.WriteFile("new", []byte("new"), 0o600)))
	say("mkdir", os.Mkdir("old", 0o777))
	say("rmdir", syscall.Rmdir("old"))
	say("rename", os.Rename("old", "moved"))
	say("into itself", syscall.Rename("moved", "moved/inner"))
	say("file over directory", syscall.Rename("new", "moved"))
	say("link", errors.Join(os.Link("new", "moved/second"), os.Symlink("../new", "moved/link"), os.Symlink("loop", "loop")))
	say("loop", os.WriteFile("loop", nil, 0o666))
	say("through a file", os.Remove("new/x"))
	say("through a link", os.WriteFile("moved/link", []byte("changed"), 0o666))
	_, err := os.OpenFile("new", os.O_CREATE|os.O_EXCL, 0o666)
	say("exclusive", err)
	first, second := ok(os.Open("new")), ok(os.Open("moved/second"))
	say("lock", errors.Join(unix.Flock(int(first.Fd()), unix.LOCK_EX), unix.Flock(int(second.Fd()), unix.LOCK_EX|unix.LOCK_NB)))
	say("remove", os.Remove("new"))
	fmt.Println(string(ok(io.ReadAll(first))), ok(second.Stat()).Mode(), os.SameFile(ok(second.Stat()), ok(os.Stat("moved/second"))))
	say("script", os.WriteFile("script", []byte("#!/bin/sh\necho $0 $1\n"), 0o777))
	fmt.Print(string(ok(exec.Command("./script", "argument").Output())))
	say("chdir", os.Chdir("moved"))
	os.Args = append(os.Args[:3], ".", "..")
	listGuest()
}

func connection(network, address string) (client, server net.Conn) {
	l := ok(net.Listen(network, address))
	defer l.Close()
	client = ok(net.Dial(network, l.Addr().String()))
	return client, ok(l.Accept())
}

func tcpGuest() {
	client, server := connection("tcp", "localhost:0")
	large := bytes.Repeat([]byte("0123456789"), 3<<20)
	_ = client.SetWriteDeadline(time.Now().Add(50 * time.Millisecond))
	n, err := client.Write(large)
	fmt.Println("a full buffer stops the writer:", n > 0 && n < len(large), errors.Is(err, os.ErrDeadlineExceeded))
	go func() {
		_ = client.SetWriteDeadline(time.Time{})
		ok(client.Write(large[n:]))
		_ = client.(*net.TCPConn).CloseWrite()
	}()
	fmt.Println("all arrives:", bytes.Equal(ok(io.ReadAll(server)), large))
	ok(server.Write([]byte("after the half-close")))
	_ = server.Close()
	fmt.Println(string(ok(io.ReadAll(client))))

	client, server = connection("tcp", "127.0.0.1:0")
	ok(client.Write([]byte("unread")))
	time.Sleep(10 * time.Millisecond)
	_ = server.Close()
	_, err = client.Read(make([]byte, 1))
	say("close with unread data", err)
	_, err = client.Write([]byte("x"))
	say("write after a reset", err)
	_, err = net.Dial("tcp", client.RemoteAddr().String())
	say("no listener", err)
	fmt.Println("interfaces:", ok(net.Interfaces())[0].Name, ok(net.InterfaceAddrs())[0])
}

func unixGuest() {
	client, server := connection("unix", "socket")
	r, w, _ := os.Pipe()
	_, _, err := client.(*net.UnixConn).WriteMsgUnix([]byte("x"), unix.UnixRights(int(w.Fd())), nil)
	say("send", errors.Join(err, w.Close()))
	control := make([]byte, 64)
	_, n, _, _, err := server.(*net.UnixConn).ReadMsgUnix(make([]byte, 1), control)
	say("receive", err)
	passed := os.NewFile(uintptr(ok(unix.ParseUnixRights(&ok(unix.ParseSocketControlMessage(control[:n]))[0]))[0]), "passed")
	ok(passed.WriteString("through the passed pipe"))
	_ = passed.Close()
	fmt.Println(string(ok(io.ReadAll(r))))

	pair := ok(unix.Socketpair(unix.AF_UNIX, unix.SOCK_DGRAM, 0))
	ok(unix.Write(pair[0], []byte("first")))
	ok(unix.Write(pair[0], []byte("second")))
	b := make([]byte, 20)
	fmt.Println(string(b[:ok(unix.Read(pair[1], b[:3]))]), string(b[:ok(unix.Read(pair[1], b))]))
}

func processesGuest() {
	cat := self("cat")
	cat.Stdin = bytes.NewReader(make([]byte, 1<<20))
	out, err := cat.Output()
	fmt.Println(len(out), err)
	sleeper := self("sleep")
	sleeper.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	lines := ok(sleeper.StdoutPipe())
	say("start", sleeper.Start())
	ok(lines.Read(make([]byte, 1)))
	say("kill the group", syscall.Kill(-sleeper.Process.Pid, syscall.SIGTERM))
	say("wait", sleeper.Wait())
	fmt.Print(string(ok(exec.Command("sh", "-c", "echo b a | tr ' ' '\\n' | sort & wait").Output())))
	last := self("last", fmt.Sprint(os.Getpid()))
	say("exec with several threads", syscall.Exec(last.Path, last.Args, os.Environ()))
}

func signalsGuest() {
	got := make(chan os.Signal, 1)
	signal.Notify(got, syscall.SIGALRM)
	ok(unix.Setitimer(unix.ITIMER_REAL, unix.MakeItimerval(0, 5*time.Millisecond)))
	fmt.Println(<-got)

	runtime.LockOSThread()
	var set, none unix.Sigset_t
	set.Val[0] = 1 << (unix.SIGUSR1 - 1)
	say("block", unix.PthreadSigmask(unix.SIG_BLOCK, &set, nil))
	fd := ok(unix.Signalfd(-1, &set, 0))
	say("send", unix.Tgkill(os.Getpid(), unix.Gettid(), unix.SIGUSR1))
	b := make([]byte, 128)
	fmt.Println("signalfd:", ok(unix.Read(fd, b)), syscall.Signal(b[0]))

	signal.Notify(got, syscall.SIGUSR1)
	say("send", unix.Tgkill(os.Getpid(), unix.Gettid(), unix.SIGUSR1))
	_, _, no := unix.Syscall6(unix.SYS_PPOLL, 0, 0, 0, uintptr(unsafe.Pointer(&none)), 8, 0)
	fmt.Println("ppoll:", no, <-got)
}

func sharedWord() *uint32 {
	f := ok(os.OpenFile("shared", os.O_RDWR|os.O_CREATE, 0o666))
	_ = f.Truncate(2 * pageSize)
	return (*uint32)(unsafe.Pointer(&ok(unix.Mmap(int(f.Fd()), pageSize, pageSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))[0]))
}

func wakeGuest() {
	ok(unix.Mmap(-1, 0, 1<<20, unix.PROT_READ, unix.MAP_SHARED|unix.MAP_ANON)) // the word gets another address than in the parent
	word := sharedWord()
	time.Sleep(20 * time.Millisecond)
	atomic.StoreUint32(word, 42)
	_, _, _ = unix.Syscall(unix.SYS_FUTEX, uintptr(unsafe.Pointer(word)), futexOpWake, 1)
}

func sharedGuest() {
	word := sharedWord()
	say("start", self("wake").Start())
	for atomic.LoadUint32(word) == 0 {
		_, _, _ = unix.Syscall6(unix.SYS_FUTEX, uintptr(unsafe.Pointer(word)), futexOpWait, 0, 0, 0, 0)
	}
	fmt.Println("woken with", *word)

	id := ok(unix.SysvShmGet(unix.IPC_PRIVATE, 100, unix.IPC_CREAT|0o600))
	a, b := ok(unix.SysvShmAttach(id, 0, 0)), ok(unix.SysvShmAttach(id, 0, 0))
	a[7] = 9
	ok(unix.SysvShmCtl(id, unix.IPC_RMID, nil))
	fmt.Println("segment:", len(b), b[7], unix.SysvShmDetach(a))
}

func clockGuest() {
	begin := time.Now()
	time.Sleep(time.Hour)
	for time.Since(begin) < time.Hour+time.Second {
		continue
	}
	fmt.Println(begin.UTC().Format(time.DateOnly), time.Since(begin).Round(100*time.Millisecond), runtime.NumCPU(), os.Getuid(), ok(os.Hostname()))
}

func threadsGuest() {
	runtime.GOMAXPROCS(4)
	var all sync.WaitGroup
	for i := range 4 {
		all.Go(func() {
			runtime.LockOSThread()
			for range 20 {
				_, _, _ = unix.Syscall(unix.SYS_SCHED_YIELD, 0, 0, 0)
				time.Sleep(time.Microsecond)
				fmt.Print(i)
			}
		})
	}
	all.Wait()
	fmt.Printf(" %s %p %v\n", rand.Text(), &all, map[int]int{1: 1})
}

func escapeGuest() {
	say("write", errors.Join(os.WriteFile("old/a", []byte("changed"), 0o666), os.WriteFile("new", nil, 0o666), os.Remove("old/b")))
	say("chmod", ok(os.Open(os.Args[4])).Chmod(0o700))
	for _, to := range [][2]string{{"tcp", os.Args[3]}, {"tcp", "192.0.2.1:80"}, {"unix", "socket"}} {
		_, err := net.Dial(to[0], to[1])
		say("dial", err)
	}
	_, err := net.LookupHost("no-such-machine")
	fmt.Println("lookup fails:", err != nil)
}

func writeGuest() {
	for _, name := range []string{"data/synced", "data/overwritten", "data/mapped"} {
		f := ok(os.Create(name))
		ok(f.WriteString("old"))
		_ = f.Sync()
	}
	ok(ok(os.OpenFile("data/synced", os.O_WRONLY|os.O_APPEND, 0)).WriteString("+more"))
	ok(ok(os.OpenFile("data/overwritten", os.O_WRONLY, 0)).WriteString("new"))
	copy(ok(unix.Mmap(int(ok(os.OpenFile("data/mapped", os.O_RDWR, 0)).Fd()), 0, 3, unix.PROT_WRITE, unix.MAP_SHARED)), "new")
	_ = errors.Join(os.WriteFile("data/created", nil, 0o666), os.WriteFile("scratch", []byte("x"), 0o666))
	time.Sleep(ok(time.ParseDuration(os.Args[3])))
}

// superviseGuest starts a program, prints a line, and waits to be killed.
func superviseGuest() {
	s := ok(supervisor.New(supervisor.Config{}))
	ok(s.NewMachine(supervisor.MachineConfig{}).Start(supervisor.Command{Args: self("sleep").Args, Dir: "/"}))
	fmt.Println("started")
	time.Sleep(time.Hour)
}

// when returns v if yes is true, and else the zero value.
func when[T any](yes bool, v T) (zero T) {
	if yes {
		return v
	}
	return zero
}
