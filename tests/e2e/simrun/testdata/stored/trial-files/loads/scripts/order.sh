test "$1" = "$TRIAL_ID" && curl -fs localhost:8080 -d "order $1" && echo "$WORD $1"
