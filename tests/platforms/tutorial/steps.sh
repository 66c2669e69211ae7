# shellcheck shell=bash
step debian mvn maven
step debian javac default-jdk-headless
step on_path gradle gradle
