// Package time replaces the standard one in a solution. Its timers fire slightly late, as real ones do,
// because a solution may sleep until its deadline and then require the time to be after it.
package time

import "time"

type (
	Timer  time.Timer
	Ticker time.Ticker
)

func late(d Duration) Duration { return max(d, d+min(max(d, 0)/100, Millisecond)) }

func Sleep(d Duration)                      { time.Sleep(late(d)) }
func After(d Duration) <-chan Time          { return time.After(late(d)) }
func Tick(d Duration) <-chan Time           { return time.Tick(late(d)) }
func AfterFunc(d Duration, f func()) *Timer { return (*Timer)(time.AfterFunc(late(d), f)) }
func NewTimer(d Duration) *Timer            { return (*Timer)(time.NewTimer(late(d))) }
func NewTicker(d Duration) *Ticker          { return (*Ticker)(time.NewTicker(late(d))) }

func (t *Timer) Reset(d Duration) bool { return (*time.Timer)(t).Reset(late(d)) }
func (t *Timer) Stop() bool            { return (*time.Timer)(t).Stop() }
func (t *Ticker) Reset(d Duration)     { (*time.Ticker)(t).Reset(late(d)) }
func (t *Ticker) Stop()                { (*time.Ticker)(t).Stop() }

type (
	Duration   = time.Duration
	Location   = time.Location
	Month      = time.Month
	ParseError = time.ParseError
	Time       = time.Time
	Weekday    = time.Weekday
)

var (
	Now, Since, Until, Date               = time.Now, time.Since, time.Until, time.Date
	Unix, UnixMilli, UnixMicro            = time.Unix, time.UnixMilli, time.UnixMicro
	Parse, ParseDuration, ParseInLocation = time.Parse, time.ParseDuration, time.ParseInLocation
	UTC, Local, FixedZone                 = time.UTC, time.Local, time.FixedZone
	LoadLocation, LoadLocationFromTZData  = time.LoadLocation, time.LoadLocationFromTZData
)

const (
	Nanosecond, Microsecond, Millisecond     = time.Nanosecond, time.Microsecond, time.Millisecond
	Second, Minute, Hour                     = time.Second, time.Minute, time.Hour
	Layout, ANSIC, UnixDate, RubyDate        = time.Layout, time.ANSIC, time.UnixDate, time.RubyDate
	RFC822, RFC822Z, RFC850                  = time.RFC822, time.RFC822Z, time.RFC850
	RFC1123, RFC1123Z, RFC3339, RFC3339Nano  = time.RFC1123, time.RFC1123Z, time.RFC3339, time.RFC3339Nano
	Stamp, StampMilli, StampMicro, StampNano = time.Stamp, time.StampMilli, time.StampMicro, time.StampNano
	Kitchen, DateTime, DateOnly, TimeOnly    = time.Kitchen, time.DateTime, time.DateOnly, time.TimeOnly
	January, February, March, April          = time.January, time.February, time.March, time.April
	May, June, July, August                  = time.May, time.June, time.July, time.August
	September, October, November, December   = time.September, time.October, time.November, time.December
	Monday, Tuesday, Wednesday, Thursday     = time.Monday, time.Tuesday, time.Wednesday, time.Thursday
	Friday, Saturday, Sunday                 = time.Friday, time.Saturday, time.Sunday
)
