package integration

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"time"
)

// sagaService stands in for the services with which sagas book. As a real one, it makes a booking first and responds later, so
// a caller that gives up leaves the booking behind. It accepts the cancellation of an unknown booking, and refuses to make it later.
type sagaService struct {
	// deleteRow undoes a step with a transaction. It cannot see a row that is not yet committed.
	deleteRow func(serviceCall)

	mu       sync.Mutex
	trips    map[int]*saga
	orders   map[string]*saga
	bookings map[serviceCall]bool // by item and order; false once it has been canceled
}

// A sagaFault is what the service does with the calls for one item.
type sagaFault int

const (
	noFault sagaFault = iota
	failsOnce
	failsAlways
	hangs
	waitsAtGate
	failsAfterGate
)

// A serviceGate holds calls until the test opens it.
type serviceGate struct {
	reached, opened chan struct{}
	reach, open     func()
}

func newServiceGate() serviceGate {
	g := serviceGate{reached: make(chan struct{}), opened: make(chan struct{})}
	g.reach, g.open = sync.OnceFunc(func() { close(g.reached) }), sync.OnceFunc(func() { close(g.opened) })
	return g
}

func (g serviceGate) hold(r *http.Request) {
	g.reach()
	select {
	case <-g.opened:
	case <-r.Context().Done():
	}
}

func (service *sagaService) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var call serviceCall
	body, _ := io.ReadAll(r.Body) // only then does the server notice a caller that leaves
	if json.Unmarshal(body, &call) != nil {
		return // the caller has been killed
	}
	s := service.sagaOf(call)
	if r.URL.Path == "/read" || r.URL.Path == "/unread" {
		s.noteReport(r.URL.Path, call.Values)
		return
	}
	if call.Run != "" {
		s.noteRun(call)
	}
	call = serviceCall{Item: call.Item, Order: call.Order}
	var status int
	if r.URL.Path == "/cancel" {
		status = service.cancel(r, s, call)
	} else {
		status = service.book(r, s, call)
	}
	time.Sleep(time.Duration(10+rand.IntN(40)) * time.Millisecond)
	if s != nil {
		s.noteResponse(r, call, status)
	}
	w.WriteHeader(status)
}

// sagaOf returns nil for the cancellation of an order that has booked nothing.
func (service *sagaService) sagaOf(call serviceCall) *saga {
	service.mu.Lock()
	defer service.mu.Unlock()
	if call.Trip == 0 {
		return service.orders[call.Order]
	}
	service.orders[call.Order] = service.trips[call.Trip]
	return service.trips[call.Trip]
}

// book also serves /check, which a step with a transaction calls, and which books nothing.
func (service *sagaService) book(r *http.Request, s *saga, call serviceCall) (status int) {
	service.mu.Lock()
	isHeld, isKnown := service.bookings[call]
	if !isKnown && r.URL.Path == "/book" {
		service.bookings[call] = true
	}
	service.mu.Unlock()
	if isKnown && !isHeld {
		return http.StatusGone
	}
	calls := s.noteCall(call)
	if call.Item != s.point || s.isRepaired.Load() {
		return http.StatusOK
	}
	switch fault := s.ending.fault; {
	case fault == failsAlways, fault == failsOnce && calls == 1, fault == hangs && s.task == "trips" && calls < sagaTries: // its timeout is long
		return http.StatusInternalServerError
	case fault == hangs:
		select {
		case <-r.Context().Done():
		case <-time.After(s.hangTime()):
		}
		return http.StatusGatewayTimeout
	case fault == waitsAtGate, fault == failsAfterGate:
		began := time.Now()
		s.bookingGate.hold(r)
		if r.Context().Err() != nil && s.ending.interruption == "" && !s.ending.isForced && time.Since(began) < recipeTimeout-time.Second {
			s.addFault("the call for %s was interrupted", call.Item)
		}
		if fault == failsAfterGate {
			return http.StatusInternalServerError
		}
	}
	return http.StatusOK
}

// cancel holds a call before it has an effect, so that it must be repeated if the caller is killed.
func (service *sagaService) cancel(r *http.Request, s *saga, call serviceCall) (status int) {
	if s != nil && s.ending.refusesUndo && !s.isRepaired.Load() {
		return http.StatusServiceUnavailable
	}
	if s != nil && s.ending.holdsUndo {
		if s.undoGate.hold(r); r.Context().Err() != nil {
			return http.StatusRequestTimeout
		}
	}
	service.mu.Lock()
	service.bookings[call] = false
	service.mu.Unlock()
	if s != nil && s.parts[call.Item].Kind == "row" {
		service.deleteRow(call)
	}
	return http.StatusOK
}

func (service *sagaService) isCanceled(call serviceCall) bool {
	service.mu.Lock()
	defer service.mu.Unlock()
	isHeld, isKnown := service.bookings[call]
	return isKnown && !isHeld
}

// heldBy returns an item for each booking that a saga holds under any of its orders.
func (service *sagaService) heldBy(s *saga) (held []string) {
	service.mu.Lock()
	defer service.mu.Unlock()
	for call, isHeld := range service.bookings {
		if isHeld && service.orders[call.Order] == s {
			held = append(held, call.Item)
		}
	}
	return held
}

// noteCall returns the number of calls that have tried to book the item.
func (s *saga) noteCall(call serviceCall) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls[call.Item]++
	return s.calls[call.Item]
}

func (s *saga) noteRun(call serviceCall) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runs[call.Item] = append(s.runs[call.Item], call.Run)
}

func (s *saga) runsFor(item string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.runs[item])
}

func (s *saga) noteReport(path, values string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reports[path] = append(s.reports[path], values)
}

func (s *saga) reportsTo(path string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.reports[path])
}

// noteResponse checks that nothing of a job happens too late. A call whose caller has left is no longer a part of the job.
func (s *saga) noteResponse(r *http.Request, call serviceCall, status int) {
	isAfterUndo := r.URL.Path != "/cancel" && s.env.service.isCanceled(call)
	isAfterEnd := s.isCancelRequested.Load() && s.state() == "canceled"
	if isAfterUndo || isAfterEnd {
		time.Sleep(time.Second) // for the server to notice a connection that has been closed
	}
	if r.Context().Err() != nil {
		s.note("%s %s of %.8s: the caller has left", r.URL.Path, call.Item, call.Order)
		return
	}
	s.note("%s %s of %.8s: %d", r.URL.Path, call.Item, call.Order, status)
	if isAfterUndo {
		s.addFault("%s %s was running after its undo", r.URL.Path, call.Item)
	}
	if isAfterEnd {
		s.addFault("%s %s was running when the job was canceled", r.URL.Path, call.Item)
	}
}

func (s *saga) note(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notedAt = time.Now()
	s.history = append(s.history, s.notedAt.Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
}

func (s *saga) idleTime() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Since(s.notedAt)
}

func (s *saga) addFault(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = append(s.faults, fmt.Sprintf(format, args...))
}

// takeFaults returns the faults that have not been reported yet.
func (s *saga) takeFaults() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	faults := slices.Compact(s.faults)
	s.faults = nil
	return faults
}

func (s *saga) callsFor(item string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.calls[item]
}
