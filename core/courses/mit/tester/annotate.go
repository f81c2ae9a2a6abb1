// Package tester stands in for the course's package of that name. Annotations become log lines.
package tester

import (
	"fmt"
	"time"
)

func annotate(parts ...any) { fmt.Println(parts...) }

var (
	Annotate                = annotate
	AnnotatePointColor      = annotate
	AnnotateInterval        = annotate
	AnnotateIntervalColor   = annotate
	AnnotateContinuous      = annotate
	AnnotateContinuousColor = annotate
	AnnotateContinuousEnd   = annotate
	AnnotateInfo            = annotate
	AnnotateInfoInterval    = annotate
	AnnotateCheckerBegin    = annotate
	AnnotateCheckerSuccess  = annotate
	AnnotateCheckerFailure  = annotate
	AnnotateCheckerNeutral  = annotate
)

const COLOR_INFO, COLOR_NEUTRAL, COLOR_SUCCESS, COLOR_FAILURE, COLOR_FAULT, COLOR_USER = "", "", "", "", "", ""

func GetAnnotateTimestamp() int64 { return time.Now().UnixNano() }
