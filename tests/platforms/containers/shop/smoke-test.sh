# shellcheck shell=sh
# The image of the shop has wget, and Trial's image does not.
wget -q -O - "http://localhost:8000/$TRIAL_ID" && echo "acked $TRIAL_ID"
