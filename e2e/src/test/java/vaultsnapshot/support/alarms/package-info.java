/** A model of how CloudWatch evaluates the template's alarms. */
package vaultsnapshot.support.alarms;
