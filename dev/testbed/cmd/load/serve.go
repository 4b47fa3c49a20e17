package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"runtime"
	"sync"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/shape"
)

// serve handles HTTP requests, each of which uses some CPU time. Once the duration in the argument
// hang has passed, requests block on a lock that is never released.
func serve(address string, work, hang time.Duration) {
	var lock sync.Mutex
	if hang > 0 {
		time.AfterFunc(hang, lock.Lock)
	}
	server := &http.Server{Addr: address, ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		lock.Lock()
		defer lock.Unlock()
		shape.Burn(work)
		fmt.Fprintln(w, "here")
	})}
	fmt.Fprintln(os.Stderr, "load:", server.ListenAndServe())
	os.Exit(1)
}

// request sends requests one after another. For each request, it prints how many seconds the
// response headers took to arrive.
func request(url string, times int, rest time.Duration) error {
	for range times {
		sent := time.Now()
		answer, err := http.Get(url)
		if err != nil {
			return err
		}
		fmt.Println(time.Since(sent).Seconds())
		_, err = io.Copy(io.Discard, answer.Body)
		if err = errors.Join(err, answer.Body.Close()); err != nil {
			return err
		}
		time.Sleep(rest)
	}
	return nil
}

// hog allocates 1 MiB of memory every few milliseconds, forever.
func hog() {
	const size, page = 1 << 20, 4 << 10
	var all [][]byte
	for {
		more := make([]byte, size)
		for i := 0; i < size; i += page {
			more[i] = 1
		}
		all = append(all, more)
		runtime.KeepAlive(all)
		time.Sleep(5 * time.Millisecond)
	}
}
