// Package leasebroker lets a test binary be a described engine: a broker that renews a lease, and the HTTP server that stores it.
//
// Not here: the descriptions, which the tests have.
package leasebroker

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"trial/host/serve"
)

// Main runs the tests, or the program that the arguments name: broker, journal or greet.
func Main(m *testing.M) {
	log.SetFlags(0)
	switch strings.Join(os.Args[1:], " ") {
	case "broker":
		broker()
	case "journal":
		journal()
	case "greet":
		if err := put("hello"); err != nil {
			log.Fatal(err)
		}
	default:
		m.Run()
	}
}

// broker serves Kafka's requests. With a STORE it writes its wall clock there twice a second, and ends after four errors in a row.
func broker() {
	_, noShell := os.Stat("/bin/sh")
	log.Printf("user %d has the data in %s; a shell: %v", os.Getuid(), os.Getenv("DATA"), noShell == nil)
	_, err := serve.Start(context.Background(), serve.Config{Listen: os.Getenv("LISTEN"), Data: os.Getenv("DATA")})
	if err != nil {
		log.Fatal(err)
	}
	for failures := 0; failures < 4; time.Sleep(500 * time.Millisecond) {
		if os.Getenv("STORE") == "" {
			continue
		}
		failures++
		if err := put(time.Now().Format("15:04:05")); err != nil {
			log.Print("the write has failed: ", err)
		} else {
			failures = 0
		}
	}
	log.Fatal("the store is away")
}

func put(text string) error {
	q, _ := http.NewRequest(http.MethodPut, os.Getenv("STORE")+"/lease", io.NopCloser(strings.NewReader(text))) // the body follows in chunks
	resp, err := (&http.Client{Timeout: time.Second}).Do(q)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", resp.StatusCode)
	}
	return nil
}

// journal takes half a minute for its first start. It prints each body with its own wall clock.
func journal() {
	begun := time.Now()
	if os.Mkdir("journal", 0o777) == nil {
		time.Sleep(30 * time.Second)
	} else {
		log.Print("the files are still there")
	}
	log.Fatal(http.ListenAndServe("store:8080", http.HandlerFunc(func(_ http.ResponseWriter, q *http.Request) {
		if time.Since(begun.Round(0))-time.Since(begun) > 10*time.Second {
			log.Print("the wall clock has jumped")
		}
		if body, err := io.ReadAll(q.Body); err == nil {
			log.Printf("got %s at %s", body, time.Now().Format("15:04:05"))
		}
	})))
}
