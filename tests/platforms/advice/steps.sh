# shellcheck shell=bash
step debian mvn maven
step debian javac default-jdk-headless
