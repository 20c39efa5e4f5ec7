package tweets

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// What the programs for tests/system/defaults/defaults.py do: lib/load.py tells more.
const (
	aheadMax    = 5000 // records that wait for the consumer
	largeEvery  = 1000
	largeBytes  = 900000
	Transaction = 100 // records
)

// Load counts what a client does with its own default configs.
type Load struct {
	Bootstrap, Topic                 string
	produced, consumed, transactions atomic.Int64
	end                              time.Time
	failed, over                     atomic.Bool
}

// Fail ends the program with a failure.
func (l *Load) Fail(err error) {
	if err != nil && !l.failed.Swap(true) {
		fmt.Fprintln(os.Stderr, "FAILED:", err)
	}
}

// Going says whether producers go on.
func (l *Load) Going() bool { return time.Now().Before(l.end) && !l.failed.Load() }

// Over says whether the consumer has read all there is.
func (l *Load) Over() bool { return l.over.Load() }

// UntilOver calls stop when the consumer has read all there is.
func (l *Load) UntilOver(stop func()) {
	for !l.Over() {
		time.Sleep(10 * time.Millisecond)
	}
	stop()
}

// Values are those of plain records, as fast as the consumer follows.
func (l *Load) Values(send func(value []byte)) {
	for number := 1; l.Going(); {
		if l.produced.Load()-l.consumed.Load() > aheadMax {
			time.Sleep(time.Millisecond)
			continue
		}
		size := 100
		if number%largeEvery == 0 {
			size = largeBytes
		}
		number++
		l.produced.Add(1)
		send([]byte(strings.Repeat("p", size)))
	}
}

// TransactionValue is a value in a transaction.
func TransactionValue() []byte { return []byte(strings.Repeat("t", 1000)) }

// Committed counts a transaction with its records.
func (l *Load) Committed() {
	l.transactions.Add(1)
	l.produced.Add(Transaction)
}

// Transactions is how many were committed.
func (l *Load) Transactions() int64 { return l.transactions.Load() }

// Consumed counts records that were read.
func (l *Load) Consumed(count int) { l.consumed.Add(int64(count)) }

func (l *Load) run(consume func(*Load) error, producers []func(*Load) error) error {
	start := func(group *sync.WaitGroup, work func(*Load) error) {
		group.Add(1)
		go func() {
			defer group.Done()
			l.Fail(work(l))
		}()
	}
	var producing, consuming sync.WaitGroup
	start(&consuming, consume)
	for _, work := range producers {
		start(&producing, work)
	}
	producing.Wait()
	for patience := time.Now().Add(time.Minute); l.consumed.Load() < l.produced.Load() && !l.failed.Load() && time.Now().Before(patience); {
		time.Sleep(10 * time.Millisecond)
	}
	complete := l.consumed.Load() == l.produced.Load() && !l.failed.Load()
	l.over.Store(true)
	consuming.Wait()
	fmt.Printf("produced %d consumed %d transactions %d\n", l.produced.Load(), l.consumed.Load(), l.transactions.Load())
	if !complete {
		return fmt.Errorf("not all was read, or something failed")
	}
	return nil
}
