set -ex
test "$1 $FIRST $SECOND $RAW $OF_DOT_ENV $SET" = '1 one two environment "$kept" given yes'
test -d data
../../app -service get store:7000
exec ../../app -service dead-letter
