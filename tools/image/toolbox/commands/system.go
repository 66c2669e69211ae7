package commands

import (
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"mvdan.cc/sh/v3/interp"
)

// env prints the environment, or runs a command with further variables.
func env(args []string) error {
	for ; len(args) > 0 && strings.Contains(args[0], "="); args = args[1:] {
		name, value, _ := strings.Cut(args[0], "=")
		if err := os.Setenv(name, value); err != nil {
			return err
		}
	}
	if len(args) == 0 {
		fmt.Println(strings.Join(os.Environ(), "\n"))
		return nil
	}
	path, err := exec.LookPath(args[0])
	if err != nil {
		fmt.Fprintln(os.Stderr, "env:", err)
		return interp.ExitStatus(127)
	}
	return syscall.Exec(path, args, os.Environ())
}

// hostname prints the name or the address of the container.
func hostname(args []string) error {
	f := newFlags("hostname")
	address := f.BoolP("ip-address", "i", false, "print the address")
	short := f.BoolP("short", "s", false, "print the name up to the first dot")
	if err := f.parse(args); err != nil {
		return err
	}
	name, err := os.Hostname()
	if err != nil {
		return err
	}
	switch {
	case *address:
		found, err := net.LookupIP(name)
		if err != nil {
			return err
		}
		// Scripts put the output into a listener, so it is one address, and IPv4 if there is one.
		name = found[0].String()
		for _, ip := range found {
			if ip.To4() != nil {
				name = ip.String()
				break
			}
		}
	case *short:
		name, _, _ = strings.Cut(name, ".")
	}
	fmt.Println(name)
	return nil
}

// nc checks whether a port accepts connections.
func nc(args []string) error {
	f := newFlags("nc")
	scan := f.BoolP("zero", "z", false, "connect and send nothing (required)")
	verbose := f.BoolP("verbose", "v", false, "print the result")
	seconds := f.IntP("wait", "w", 0, "time limit in seconds")
	if err := f.parse(args); err != nil {
		return err
	}
	if !*scan || f.NArg() != 2 {
		return errors.New("this nc only checks a port: nc -z HOST PORT")
	}
	conn, err := net.DialTimeout("tcp", net.JoinHostPort(f.Arg(0), f.Arg(1)), time.Duration(*seconds)*time.Second)
	switch {
	case err != nil && *verbose:
		return err
	case err != nil:
		return interp.ExitStatus(1)
	case *verbose:
		fmt.Fprintf(os.Stderr, "%s is open\n", conn.RemoteAddr())
	}
	return conn.Close()
}

// sleep waits for a number of seconds, for a time with a unit, or for ever.
func sleep(args []string) error {
	text := strings.Join(args, " ")
	d, err := time.ParseDuration(text)
	if seconds, notNumber := strconv.ParseFloat(text, 64); notNumber == nil { // infinity is a number
		d, err = time.Duration(min(seconds, math.MaxInt32)*float64(time.Second)), nil
	}
	if err != nil || d < 0 {
		return errors.New("write one time, as in 0.1, 2m or infinity")
	}
	time.Sleep(d)
	return nil
}
